# docker build -t registry.example.com/argocd-rqchart examples/argocd-plugin
FROM rust:1-trixie AS build
RUN cargo install --locked --git https://github.com/rqchart/rqchart rqchart-cli

FROM debian:trixie-slim
COPY --from=build /usr/local/cargo/bin/rqchart /usr/local/bin/
COPY --from=build /etc/ssl/certs/ca-certificates.crt /etc/ssl/certs/
COPY plugin.yaml /home/argocd/cmp-server/config/
USER 999
