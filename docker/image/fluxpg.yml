# The image's own settings; the environment (.env.example) overrides any of them. `fluxpgd --print-effective` shows all.
log:
  file: @LOGS@/updater.out.log
