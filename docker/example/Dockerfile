FROM debian:trixie-slim
RUN apt-get update && apt-get install -y --no-install-recommends python3-psycopg2 && rm -rf /var/lib/apt/lists/*
COPY app.py /
USER nobody
STOPSIGNAL SIGINT
EXPOSE 8000
CMD ["python3", "/app.py"]
