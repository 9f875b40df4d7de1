// The bulletin by which a node tells of its planned work.
#pragma once

#include "supervisor/core/interface/work.hpp"
#include "supervisor/daemon/os/bulletin_board.hpp"

namespace fluxpg::daemon {

void announce(BulletinBoard& board, const supervisor::AnnounceWork& announced);
bool restart_is_announced(const BulletinBoard& board);

}  // namespace fluxpg::daemon
