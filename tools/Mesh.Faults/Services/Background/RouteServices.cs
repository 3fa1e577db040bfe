using Akka.Actor;
using Akka.Hosting;

namespace Mesh.Faults.Services;

/// <summary>Sends numbered messages to the route of the node that runs this service.</summary>
[MeshService(RouteServices.Sender)]
internal interface IRouteSender
{
    /// <summary>Sends messages until the key has been sent this many. A repeated call sends nothing twice.</summary>
    ValueTask SendUpTo(int key, int total);

    /// <summary>Sends the same number of messages to each key of a range, in one loop. A repeated call sends nothing.</summary>
    /// <param name="firstKey">The first key.</param>
    /// <param name="keys">The number of keys.</param>
    /// <param name="perKey">The number of messages for each key.</param>
    /// <param name="slowUntil">Before this time, each message takes a second.</param>
    ValueTask Flood(int firstKey, int keys, int perKey, DateTimeOffset slowUntil);
}

/// <summary>Counts the messages of a key in its stored state. The messages are numbered from 0.</summary>
[MeshService(RouteServices.Receiver)]
internal interface IRouteReceiver
{
    ValueTask Receive(int number);

    ValueTask ReceiveFlood(int number, DateTimeOffset slowUntil);

    [ReadOnly]
    ValueTask<RouteProgress> Read();
}

/// <summary>What a key has received. The size of this state does not grow with the number of messages.</summary>
internal sealed record RouteProgress
{
    public int Count { get; init; }

    public int NextNumber { get; init; }

    /// <summary>How many messages did not have the next number, because a message was lost, repeated or overtaken.</summary>
    public int OutOfSequence { get; init; }
}

/// <summary>The route of the soak test and of <c>RouteScenarios</c>, with its sender and its receivers.</summary>
internal static class RouteServices
{
    /// <summary>A node has the route and its services only if this variable is set.</summary>
    internal const string Variable = "FAULTS_ROUTE";

    internal const string Sender = "route-sender";
    internal const string Receiver = "route-receiver";
    internal const int Keys = 20;

    /// <summary>Only this node offers the sender, because a crash loses the messages that wait in the route of its node.</summary>
    private const string SenderNode = "node1";

    internal static void AddTo(MeshBuilder mesh)
    {
        if (Environment.GetEnvironmentVariable(Variable) is not { Length: > 0 })
        {
            return;
        }

        mesh.AddService<IRouteReceiver, ReceiverService>()
            .AddRoute<NumberedMessage, IRouteReceiver>(route => route
                .On<NumberedMessage>(message => $"{message.Key}").Call((receiver, message) => receiver.Receive(message.Number))
                .On<FloodMessage>(message => $"{message.Key}").Call((receiver, message) => receiver.ReceiveFlood(message.Number, message.SlowUntil)));
        if (Environment.GetEnvironmentVariable("MESH_NODE_NAME") == SenderNode)
        {
            mesh.AddService<IRouteSender, SenderService>();
        }
    }

    private sealed record NumberedMessage(int Key, int Number);

    private sealed record FloodMessage(int Key, int Number, DateTimeOffset SlowUntil);

    private sealed class SenderService(ActorRegistry registry) : IRouteSender
    {
        private static readonly Lock Sending = new();
        private static readonly int[] SentByKey = new int[Keys];
        private static bool _hasFlooded;

        public ValueTask Flood(int firstKey, int keys, int perKey, DateTimeOffset slowUntil)
        {
            var route = registry.Get<NumberedMessage>();
            lock (Sending)
            {
                for (var index = 0; index < keys * perKey && !_hasFlooded; index++)
                {
                    route.Tell(new FloodMessage(firstKey + (index % keys), index / keys, slowUntil), ActorRefs.NoSender);
                }

                _hasFlooded = true;
            }

            return default;
        }

        public ValueTask SendUpTo(int key, int total)
        {
            var route = registry.Get<NumberedMessage>();
            lock (Sending)
            {
                while (SentByKey[key] < total)
                {
                    route.Tell(new NumberedMessage(key, SentByKey[key]++), ActorRefs.NoSender);
                }
            }

            return default;
        }
    }

    private sealed class ReceiverService(IState<RouteProgress> state, TimeProvider clock) : IRouteReceiver
    {
        public async ValueTask ReceiveFlood(int number, DateTimeOffset slowUntil)
        {
            if (clock.GetUtcNow() < slowUntil)
            {
                await Task.Delay(TimeSpan.FromSeconds(1), clock);
            }

            await Receive(number);
        }

        public ValueTask Receive(int number)
        {
            var before = state.Value;
            state.Value = new()
            {
                Count = before.Count + 1,
                NextNumber = number + 1,
                OutOfSequence = before.OutOfSequence + (number == before.NextNumber ? 0 : 1),
            };
            return default;
        }

        public ValueTask<RouteProgress> Read() => new(state.Value);
    }
}
