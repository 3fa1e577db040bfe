using Mesh.Contracts;

namespace Mesh.Tests.Simulation.Bank;

/// <summary>A request on its way to whoever serves its key.</summary>
/// <param name="Key">The key.</param>
/// <param name="Payload">The call.</param>
/// <param name="Id">The same for all attempts; null for none.</param>
/// <param name="MayHaveRun">Whether an earlier attempt may have run.</param>
/// <param name="Deadline">How long its sender waits.</param>
internal sealed record Letter(string Key, ReadOnlyMemory<byte> Payload, string? Id, bool MayHaveRun, TimeSpan Deadline)
{
    /// <summary>The key's service. No two services have a key of the same name.</summary>
    public string Service { get; init; } = BankNode.Service;
}

/// <summary>The network, which may deliver late: a request that its sender has given up can still arrive.</summary>
internal sealed class Letters(World world, KeyOwners owners)
{
    private static readonly TimeSpan Fastest = TimeSpan.FromMilliseconds(0.1);

    private readonly SeededRandom _random = world.Random.Fork();

    /// <summary>Sends a request, and returns its answer; what its sender hears at the deadline if there is none.</summary>
    /// <param name="sender">The process that waits; null for a caller outside of the cluster.</param>
    /// <param name="letter">The request.</param>
    public Task<AttemptReply> SendAsync(WorldProcess? sender, Letter letter)
    {
        var answer = new TaskCompletionSource<AttemptReply>();
        After(sender, letter.Deadline, () => answer.TrySetResult(AttemptReply.DeadlineExceeded));
        if (owners.NodeOf(letter.Key) is { } node)
        {
            var sink = new Sink(reply => After(null, Way(), () => After(sender, TimeSpan.Zero, () => answer.TrySetResult(reply))));
            world.After(Way(), () => node.Schedule(TimeSpan.Zero, () => node.Accept(letter, sink)));
        }

        return answer.Task;
    }

    private TimeSpan Way() => Fastest * Math.Pow(_random.Chance(0.02) ? 10_000 : 20, _random.NextDouble()); // up to 1 s

    private void After(WorldProcess? process, TimeSpan delay, Action work)
    {
        if (process is null)
        {
            world.After(delay, work);
        }
        else
        {
            process.Schedule(delay, work);
        }
    }

    private sealed class Sink(Action<AttemptReply> receive) : IReplySink
    {
        public void Reply(ulong id, in AttemptReply answer) => receive(answer);
    }
}
