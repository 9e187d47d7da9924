#include "log/engine_consensus.hpp"
