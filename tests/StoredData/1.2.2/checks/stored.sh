# The stored stories `early` and `late`. The archive has not received `late`, and the reminder `someday` is due in 2099.
at=$(url "$node")
feature "$store: state is there" '\["200 have: sport 1 early, sport 2 late"\]' get "$at/readers/200"
feature "$store: the event that waited arrives once" '"lines":\["early 1","late 2"\]' until_is 'late 2' call archive/sport/show
feature "$store: the reminder is there" 'someday' mesh --json state show desk sport
feature "$store: IEvents.Unsubscribe" 'HTTP/1.1 20' call reader/r7/leave '{"desk":"sport"}'
sleep 2
feature "$store: IEvents.Publish" 'HTTP/1.1 20' call desk/sport/publish '{"title":"new","rank":3}'
feature "$store: subscriptions and event numbers are there" '199 have: sport 1 early, sport 2 late, sport 3 new"' until_is '199 have: sport 1 early, sport 2 late, sport 3 new"' get "$at/readers/200"
feature "$store: IMesh.ListenAfter" '200 OK.* new' get "$at/after/sport/2"
feature "$store: server-sent events, with ConfigureJson" 'event: listening.*id: 3 +data: \{"title":"new","rank":"#3"\}' \
  curl -sN -m 3 -H 'Last-Event-ID: 2' "$at/mesh/v1/events/stories/sport"
feature "$store: pbm mesh topics" 'stories.*archive' mesh --json mesh topics
