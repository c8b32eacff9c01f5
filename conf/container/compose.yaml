# After `make image`: docker compose -f conf/container/compose.yaml up -d (docs/container-image.md)
name: calamari

services:
  calamari:
    image: ${CALAMARI_IMAGE:-localhost/calamari}
    container_name: calamari
    restart: unless-stopped
    ports:
      # To serve other machines, replace 127.0.0.1, and add the server's name to CALAMARI_TLS_NAMES
      - 127.0.0.1:8443:8443
    environment:
      CALAMARI_TLS_NAMES: ${CALAMARI_TLS_NAMES:-}
    volumes:
      - calamari:/var/lib/calamari
    read_only: true
    tmpfs:
      - /tmp
    cap_drop:
      - ALL
    security_opt:
      - no-new-privileges:true
    # Carbon writes its cache first
    stop_grace_period: 3m

volumes:
  calamari:
    name: calamari
