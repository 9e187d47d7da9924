# Finds SQLite, and sets CLUSTERKIT_SQLITE_TARGET to its target. CMake 4.3 renamed the target, and warns about the old name.
find_package(SQLite3 REQUIRED)
if(TARGET SQLite3::SQLite3)
  set(CLUSTERKIT_SQLITE_TARGET SQLite3::SQLite3)
else()
  set(CLUSTERKIT_SQLITE_TARGET SQLite::SQLite3)
endif()
