using Mesh.Faults.Services;
using Mesh.Faults.Traffic;

namespace Mesh.Faults.Scenarios;

/// <summary>Makes the first replica send numbered messages through its route, to one key after another.</summary>
internal sealed class RouteLoad(ScenarioContext context, ContainmentStage stage) : IDisposable
{
    /// <summary>The sender does not wait between the messages of a burst, so only the route keeps their order.</summary>
    private const int BurstSize = 4;

    private const double PauseSeconds = 0.5;
    private const double DrainSeconds = 60;

    private readonly RepeatingCaller _caller = new([stage.Cluster[1].Address.Gateway]) { IsBehindLoadBalancer = true };
    private readonly int[] _sentByKey = new int[RouteServices.Keys];

    internal int MessageCount => _sentByKey.Sum();

    /// <summary>Sends messages until a task has ended.</summary>
    internal async Task RunDuringAsync(Task period)
    {
        for (var key = 0; !period.IsCompleted; key = (key + 1) % RouteServices.Keys)
        {
            _sentByKey[key] += BurstSize;
            await ContainmentStage.RequireReplyAsync(_caller, new(RouteServices.Sender, "any", "sendUpTo", new { key, total = _sentByKey[key] }));
            await context.DelayAsync(PauseSeconds);
        }
    }

    /// <summary>Waits for the last messages, and checks that each key has received exactly the sequence that was sent to it.</summary>
    internal async Task CheckAsync()
    {
        await stage.WaitUntilAsync(DrainSeconds, async () => (await ReadKeysAsync()).All(key => key.Progress.NextNumber == key.Sent));
        var keys = await ReadKeysAsync();
        var missing = keys.Sum(key => Math.Max(0, key.Sent - key.Progress.Count));
        var doubled = keys.Sum(key => Math.Max(0, key.Progress.Count - key.Sent));
        var outOfSequence = keys.Sum(key => key.Progress.OutOfSequence);
        context.Promise(
            $"each of {MessageCount:N0} routed messages takes effect once, in order",
            MessageCount > 0 && (missing, doubled, outOfSequence) is (0, 0, 0),
            $"{missing} missing, {doubled} doubled, {outOfSequence} out of sequence");
    }

    public void Dispose() => _caller.Dispose();

    private Task<(int Sent, RouteProgress Progress)[]> ReadKeysAsync() => Task.WhenAll(_sentByKey.Select(async (sent, key) =>
    {
        var reply = await ContainmentStage.RequireReplyAsync(_caller, new(RouteServices.Receiver, $"{key}", "read", new { }));
        return (sent, reply.Read<RouteProgress>());
    }));
}
