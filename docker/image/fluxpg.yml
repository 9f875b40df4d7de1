# The image's own settings; the environment (.env.example) overrides any of them. `fluxpgd --print-effective` shows all.
log:
  file: /var/log/supervisor/updater.out.log
