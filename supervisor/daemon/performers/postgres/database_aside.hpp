// Gives first aid, sets a damaged database aside, and deletes it later. Other programs do the work,
// because the disk may be slow.
#pragma once

#include "supervisor/daemon/os/context.hpp"

namespace fluxpg::daemon {

class DatabaseAside {
 public:
  explicit DatabaseAside(const Context& context) : context_(context) {}

  // These do nothing while the program of an earlier order runs. The agent then asks again, or goes
  // on to its next remedy. The programs lock the data directory against all others.
  void give(const supervisor::GiveFirstAid& aid);
  void move(bool for_good);
  void delete_old_copy();
  void delete_old_version();

 private:
  void run(bool& running, std::vector<std::string> command, const std::string& success,
           std::function<void()> then);

  const Context& context_;
  bool moves_ = false;
  bool deletes_ = false;
};

}  // namespace fluxpg::daemon
