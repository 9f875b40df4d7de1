#include "supervisor/daemon/config/render/etcd.hpp"

#include <gtest/gtest.h>
#include <yaml-cpp/yaml.h>

#include "tests/golden/golden.hpp"

namespace fluxpg::render {
namespace {

struct EtcdInputs {
  daemon::Settings settings;
  daemon::Self self;
  supervisor::RunEtcd run;
};

std::string etcd_yml(const EtcdInputs& in) { return render::etcd_yml(in.settings, in.self, in.run); }

EtcdInputs etcd_inputs() {
  EtcdInputs in;
  in.settings.etcd_data_dir = "/var/lib/etcd/data";
  in.settings.etcd_tls_dir = "/tls";
  in.settings.host_ports.etcd_client = 31002;
  in.self.listen = "172.17.0.2";
  in.run.name = "n-aa";
  in.run.peer_url = "https://n-aa:31003";
  in.run.client_url = "https://n-aa:31002";
  in.run.initial_cluster = {{"n-aa", "https://n-aa:31003"}, {"n-bb", "https://n-bb:31013"}};
  in.run.new_cluster = true;
  in.run.token = "5f1e";
  return in;
}

std::string client_listeners(const EtcdInputs& in) { return YAML::Load(etcd_yml(in))["listen-client-urls"].as<std::string>(); }

TEST(EtcdYml, EqualsGoldenFile) { expect_golden("render/etcd.yml", etcd_yml(etcd_inputs())); }

TEST(EtcdYml, PlainTextIsLoopbackOnly) {
  const YAML::Node yml = YAML::Load(etcd_yml(etcd_inputs()));
  EXPECT_EQ(yml["listen-client-urls"].as<std::string>(), "http://127.0.0.1:2379,https://172.17.0.2:2379,https://172.17.0.2:31002");
  EXPECT_EQ(yml["listen-peer-urls"].as<std::string>(), "https://172.17.0.2:2380");
}

TEST(EtcdYml, ListensOnHostPortIfFree) {
  EtcdInputs in = etcd_inputs();
  in.settings.host_ports.etcd_client = in.settings.ports.etcd_client;
  EXPECT_EQ(client_listeners(in), "http://127.0.0.1:2379,https://172.17.0.2:2379");
  in.settings.host_ports.etcd_client = in.settings.ports.etcd_peer;
  EXPECT_EQ(client_listeners(in), "http://127.0.0.1:2379,https://172.17.0.2:2379");
}

TEST(EtcdYml, ClientsNeedCertificate) {
  const YAML::Node yml = YAML::Load(etcd_yml(etcd_inputs()));
  for (const char* section : {"client-transport-security", "peer-transport-security"}) {
    EXPECT_TRUE(yml[section]["client-cert-auth"].as<bool>()) << section;
    EXPECT_EQ(yml[section]["trusted-ca-file"].as<std::string>(), "/tls/ca.crt") << section;
  }
}

TEST(EtcdYml, StateIsExistingUnlessBootstrap) {
  EtcdInputs in = etcd_inputs();
  in.run.new_cluster = false;
  EXPECT_EQ(YAML::Load(etcd_yml(in))["initial-cluster-state"].as<std::string>(), "existing");
}

}  // namespace
}  // namespace fluxpg::render
