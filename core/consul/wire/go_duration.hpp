// Times as Go programs write them. DNS reads them too, so the parser is in base.
#pragma once

#include "base/go_duration.hpp"
