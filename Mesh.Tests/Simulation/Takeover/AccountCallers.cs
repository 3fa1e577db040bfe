using System.Globalization;
using System.Text;
using Mesh.Tests.Simulation.Bank;
using Mesh.TypedServices;

namespace Mesh.Tests.Simulation.Takeover;

/// <summary>Callers of accounts, through all nodes. They know what was answered so far.</summary>
internal sealed class AccountCallers(World world, Cluster cluster, IReadOnlyList<string> keys)
{
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(10);

    private readonly SeededRandom _random = world.Random.Fork();
    private readonly Dictionary<string, int> _seen = keys.ToDictionary(key => key, _ => 0); // the most changes that anybody knows of
    private readonly List<(string Key, int Number)> _deposits = [];
    private int _numbers;

    /// <summary>A node that nobody asks.</summary>
    public Machine? Except { get; set; }

    /// <summary>Whether callers make no read-only calls.</summary>
    public bool OnlyDeposits { get; set; }

    /// <summary>What callers were told that can't be.</summary>
    public List<string> Faults { get; } = [];

    /// <summary>How many requests there were.</summary>
    public int Requests { get; private set; }

    /// <summary>How many of them have no reply.</summary>
    public int Unanswered { get; private set; }

    /// <summary>The longest time until a reply.</summary>
    public TimeSpan Longest { get; private set; }

    /// <summary>The deposits that were acknowledged.</summary>
    public IEnumerable<(string Key, int Number)> Acknowledged => _deposits;

    /// <summary>Forgets the answers so far, to count those that follow.</summary>
    public void Restart() => (Requests, Unanswered, Longest) = (0, 0, TimeSpan.Zero);

    /// <summary>Sends requests from now on until this time.</summary>
    public void Run(TimeSpan until, double perSecond)
    {
        if (world.Now < until)
        {
            Ask(_random.Pick([.. Machines]), _random.Pick(keys), deposits: _random.Chance(0.3));
            world.After(TimeSpan.FromSeconds(-Math.Log(1 - _random.NextDouble()) / perSecond), () => Run(until, perSecond));
        }
    }

    /// <summary>Sends a request for each key through each node.</summary>
    public void AskAll()
    {
        foreach (var (machine, key) in Machines.SelectMany(_ => keys, (machine, key) => (machine, key)))
        {
            Ask(machine, key, deposits: _random.Chance(0.5));
        }
    }

    private IEnumerable<Machine> Machines => cluster.Machines.Where(machine => machine != Except);

    private void Ask(Machine through, string key, bool deposits)
    {
        if (through.Alive is { } process && cluster.Gossip.Known.ContainsKey(process))
        {
            process.Schedule(TimeSpan.Zero, () => _ = AskAsync(process, key, deposits || OnlyDeposits));
        }
    }

    private async Task AskAsync(SimProcess process, string key, bool deposits)
    {
        var (number, began, before) = (_numbers++, world.Now, _seen[key]);
        Requests++;
        Unanswered++;
        var payload = deposits
            ? TypedCall.ToPayload("deposit", Encoding.UTF8.GetBytes($$"""{"number":{{number}},"cents":0}"""))
            : TypedCall.ToPayload("changes", ""u8);
        world.Trace.Add($"asks for {(deposits ? "a deposit" : "the changes")} of {key}, #{number}; {before} are known");
        var result = await process.Runtime.Router.SendAsync(
            BankNode.Service, key, payload, new RequestOptions { Deadline = Deadline, IsReadOnly = !deposits }, CancellationToken.None);
        world.Trace.Add($"#{number}: {result.Outcome} {result.Reason} {result.Detail} by {result.Node}, attempt {result.Attempts}");
        if (!result.IsReplied)
        {
            return;
        }

        Unanswered--;
        Longest = world.Now - began > Longest ? world.Now - began : Longest;
        if (deposits)
        {
            _deposits.Add((key, number));
        }

        var known = deposits ? _deposits.Count(one => one.Key == key) : int.Parse(result.Payload.Span, CultureInfo.InvariantCulture);
        if (!deposits && known < before)
        {
            Faults.Add($"#{number} was told by {result.Node} at {world.Now:mm\\:ss\\.fff} that {key} has {known} changes; {before} were known when it asked at {began:mm\\:ss\\.fff}");
        }

        _seen[key] = Math.Max(_seen[key], known);
    }
}
