# run_pages sources this file at the end of the README, where a node runs with node.ini. It follows the steps that the README gives in prose.

# The change of the storage plugin converts the data.
kill %?node.ini
wait $!
scripts/build dev store-rocksdb
sed -i s/sqlite/rocksdb/ node.ini
clusterkitd --config node.ini 2>node.log &
clusterkit wait
clusterkit plugins | grep rocksdb
until grep -q 'store_changed.*rocksdb' node.log; do sleep 0.2; done

# The program at the top runs with the guide's store.py.
"$root/tests/docs/code_blocks" "$root/docs/develop/shard-service.md" guide
cp guide/store.py .
printf '[service.kv]\naddress = :7001\n' >>node.ini
clusterkit reload
python3 main.py 127.0.0.1:7001 &
curl -fsS --retry 5 --retry-all-errors -X PUT -d Ann 127.0.0.1:7001/kv/user:123
[ "$(curl -fsS --retry 5 --retry-all-errors 127.0.0.1:7001/kv/user:123)" = Ann ]
kill $! %?node.ini
wait
