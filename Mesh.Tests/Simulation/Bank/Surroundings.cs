namespace Mesh.Tests.Simulation.Bank;

/// <summary>What the methods of accounts find around them: they take time, and call other accounts.</summary>
/// <param name="world">The world that they are in.</param>
/// <param name="letters">Carries their calls; null for a world without any.</param>
internal sealed class Surroundings(World world, Letters? letters = null)
{
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(2);

    /// <summary>Whether some messages take long.</summary>
    public bool HasSlowMessages { get; init; }

    /// <summary>Whether methods fail behind the calls that they make.</summary>
    public bool FailsBehindCalls { get; set; }

    /// <summary>What methods have seen that must never happen.</summary>
    public HashSet<string> Violations { get; } = [];

    /// <summary>Completes after a while, in the process that waits.</summary>
    public Task WorkAsync(TimeSpan time)
    {
        var end = new TaskCompletionSource();
        world.Running!.Schedule(time, end.SetResult);
        return end.Task;
    }

    /// <summary>Makes a call that changes something. A reminder that runs again makes the same one.</summary>
    /// <param name="caller">The reminder.</param>
    /// <param name="key">The other account.</param>
    /// <param name="payload">The call.</param>
    public async Task CallAsync(Contracts.CallingRequest caller, string key, ReadOnlyMemory<byte> payload)
    {
        var id = caller.NextId(BankNode.Service, key, payload.Span);
        var answer = await letters!.SendAsync(world.Running, new Letter(key, payload, id, caller.MayHaveRun, Deadline));
        if (answer.Outcome != Outcome.Replied)
        {
            throw new InvalidOperationException($"The call ended as {answer.Outcome}.");
        }

        if (FailsBehindCalls)
        {
            throw new InvalidOperationException("The mail server refuses the invoice.");
        }
    }
}
