using System.Text;
using Mesh.Tests.Simulation.Bank;
using Mesh.TypedServices;

namespace Mesh.Tests.Simulation.Topics;

/// <summary>Those who publish and subscribe. They repeat a request with its id until it has succeeded.</summary>
internal sealed class NewsCallers(World world, Letters letters, IReadOnlyList<string> agencies, IReadOnlyList<string> desks) : ICallers
{
    private static readonly TimeSpan[] Deadlines = [.. new[] { 0.2, 0.5, 2 }.Select(TimeSpan.FromSeconds)];

    private readonly SeededRandom _random = world.Random.Fork();

    /// <summary>The agency and the desk of each report, by its number.</summary>
    public List<(string Agency, string Desk)> Reports { get; } = [];

    /// <summary>For each follower its desk, and the first report that was asked for after it had subscribed.</summary>
    public Dictionary<string, (string Desk, int First)> Followers { get; } = [];

    /// <summary>How many requests have no answer yet.</summary>
    public int Waiting { get; private set; }

    /// <summary>Reports from now on until this time.</summary>
    public void Run(TimeSpan until, double perSecond)
    {
        if (world.Now < until)
        {
            Report();
            world.After(TimeSpan.FromSeconds(-Math.Log(1 - _random.NextDouble()) / perSecond), () => Run(until, perSecond));
        }
    }

    /// <summary>One is enough: it goes to every follower.</summary>
    public void SendAtOnce(int count) => Report();

    public void ForgetSince(TimeSpan time) => throw new NotSupportedException("This database forgets nothing.");

    public async Task FollowAsync(string follower, string desk)
    {
        await AskAsync("follower", follower, "follow", $$"""{"desk":"{{desk}}"}""", id: follower);
        Followers[follower] = (desk, Reports.Count);
    }

    private void Report()
    {
        var (number, agency, desk) = (Reports.Count, _random.Pick(agencies), _random.Pick(desks));
        Reports.Add((agency, desk));
        _ = AskAsync("agency", agency, "report", $$"""{"desk":"{{desk}}","request":{{number}}}""", id: $"r{number}");
    }

    private async Task AskAsync(string service, string key, string method, string arguments, string id)
    {
        Waiting++;
        var letter = new Letter(key, TypedCall.ToPayload(method, Encoding.UTF8.GetBytes(arguments)), id, MayHaveRun: false, default);
        while (await letters.SendAsync(sender: null, letter with { Service = service, Deadline = _random.Pick(Deadlines) })
            is { Outcome: not Outcome.Replied } answer)
        {
            world.Trace.Add($"{id} to {key}: {answer.Outcome} {answer.Reason} {answer.Detail}");
            letter = letter with { MayHaveRun = letter.MayHaveRun || answer.Outcome is not (Outcome.Rejected or Outcome.Unreachable) };
            var pause = new TaskCompletionSource();
            world.After(_random.SecondsByScale(0.002, 0.2), pause.SetResult);
            await pause.Task;
        }

        Waiting--;
    }
}
