# `make package` gives the values.
name: cadastre
version: ${VERSION}
version_schema: none
arch: ${ARCH}
platform: linux
section: net
priority: optional
maintainer: Cadastre <hostmaster@localhost>
description: |
  domain registry replicated by Raft
  Each node holds the whole registry, takes EPP commands of registrars and
  answers DNS, WHOIS and RDAP. Begin with: cadastre init
  Installing starts nothing, and upgrading restarts nothing.
depends:
  - libc6 (>= ${GLIBC})
  - passwd
contents:
  - src: ${STAGE}/usr
    dst: /usr
    type: tree
    expand: true
  - src: deploy/package/needrestart.conf
    dst: /etc/needrestart/conf.d/cadastre.conf
    type: config
    file_info:
      mode: 0644
scripts:
  postinstall: deploy/package/prepare.sh
  preremove: deploy/package/remove.sh
