// Who this node is, and where its certificates lie.
#pragma once

#include "supervisor/daemon/config/config.hpp"

namespace fluxpg::daemon {

// This node. Created once its address is known.
struct Self {
  std::string host_name;  // the name in its certificate, which begins with "n-"
  std::string name;       // such as node-198-18-0-11
  std::string address;    // at which peers reach it
  std::string listen;     // address of the interface
};

// Paths of the files for etcd or Patroni. render/certificates.hpp says why there are two pairs.
struct TlsFiles {
  std::string ca;
  std::string server_certificate;
  std::string server_key;
  std::string client_certificate;
  std::string client_key;
};

inline TlsFiles etcd_tls(const Settings& s) {
  const std::string& d = s.etcd_tls_dir;
  return {d + "/ca.crt", d + "/server.crt", d + "/server.key", d + "/client.crt",
          d + "/client.key"};
}

// The same files, but with copies of the client's certificate and key that Patroni's user can read.
inline TlsFiles patroni_tls(const Settings& s) {
  TlsFiles files = etcd_tls(s);
  files.client_certificate = s.etcd_tls_dir + "/patroni.crt";
  files.client_key = s.etcd_tls_dir + "/patroni.key";
  return files;
}

// The certificate of PostgreSQL, Patroni and HAProxy, and the CA with which clients can verify it.
struct PostgresTls {
  std::string ca;
  std::string certificate;
  std::string key;
};

inline PostgresTls postgres_tls(const Settings& s) {
  const std::string& d = s.etcd_tls_dir;
  return {d + "/postgres-ca.crt", d + "/postgres.crt", d + "/postgres.key"};
}

}  // namespace fluxpg::daemon
