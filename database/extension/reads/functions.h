// Knows which functions answer on a standby as they do on the primary.
#pragma once

bool may_run_on_standby(Oid function);
