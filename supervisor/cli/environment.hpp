// Gives fluxpgctl the same view of the variables as fluxpgd has.
#pragma once

#include <string>
#include <vector>

namespace fluxpg::cli {

// Why the file of a credential cannot be used; empty: no such fault.
std::string credential_fault();
// In a node: why fluxpgd refuses its settings. Otherwise empty.
std::string settings_fault();
// The cluster secrets without CLUSTER_SECRET. In a node they include the former password, while the
// cluster still accepts it.
std::vector<std::string> secrets_of_password(const std::string& password);
// The folder of this node's database.
std::string data_directory_in_use();

}  // namespace fluxpg::cli
