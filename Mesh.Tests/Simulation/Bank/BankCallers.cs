using System.Globalization;
using System.Text;
using System.Text.Json;
using Mesh.TypedServices;

namespace Mesh.Tests.Simulation.Bank;

/// <summary>Those who use the bank. They repeat a request with its id until they have an answer, and sometimes once more.</summary>
internal sealed class BankCallers(World world, Letters letters, IReadOnlyList<string> keys) : ICallers
{
    private static readonly TimeSpan[] Deadlines = [.. new[] { 0.2, 0.5, 2 }.Select(TimeSpan.FromSeconds)];

    private readonly SeededRandom _random = world.Random.Fork();
    private readonly Dictionary<string, int> _acknowledged = keys.ToDictionary(key => key, _ => 0); // the last change that a caller has heard of

    /// <summary>All requests, by number.</summary>
    public List<BankRequest> Requests { get; } = [];

    /// <summary>What callers were told that can't be.</summary>
    public List<string> Faults { get; } = [];

    /// <summary>Answers to readers that were older than what was acknowledged before they asked, by key.</summary>
    public List<(string Key, string Fault)> Stale { get; } = [];

    /// <summary>How many requests have no answer yet.</summary>
    public int Waiting { get; private set; }

    /// <summary>Sends requests from now on until this time.</summary>
    public void Run(TimeSpan until, double perSecond)
    {
        if (world.Now < until)
        {
            _ = SendAsync(NewRequest());
            world.After(TimeSpan.FromSeconds(-Math.Log(1 - _random.NextDouble()) / perSecond), () => Run(until, perSecond));
        }
    }

    /// <summary>Sends many requests to one account at the same moment, several times a second, so that they share commits.</summary>
    public void RunBursts(string key, TimeSpan until)
    {
        if (world.Now >= until)
        {
            return;
        }

        for (var count = _random.Next(4, 16); count > 0; count--)
        {
            _ = SendAsync(NewRequest(busyKey: key));
        }

        world.After(_random.Seconds(0.1, 0.6), () => RunBursts(key, until));
    }

    public void SendAtOnce(int count)
    {
        for (; count > 0; count--)
        {
            _ = SendAsync(NewRequest());
        }
    }

    public void ForgetSince(TimeSpan time)
    {
        foreach (var request in Requests.Where(request => !(request.AcknowledgedAt < time)))
        {
            request.MayBeForgotten = true;
        }

        keys.ToList().ForEach(key => _acknowledged[key] = 0);
    }

    /// <summary>Asks an account for its balance.</summary>
    public Task<int> GetBalanceAsync(string key) => AuditAsync(new(Requests.Count, BankRequestKind.Audit, key, Id: null));

    private async Task<int> AuditAsync(BankRequest request)
    {
        var balances = JsonSerializer.Deserialize<int[]>(await AskAsync(request, mayHaveRun: false, ToPayload("balances", "")))!;
        if (balances[0] != balances[1])
        {
            Faults.Add($"a reader saw a balance of {balances[0]} and a ledger of {balances[1]}: {request.Timeline()}");
        }

        return balances[0];
    }

    private BankRequest NewRequest(string? busyKey = null)
    {
        var number = Requests.Count;
        var key = busyKey ?? _random.Pick(keys);
        var kind = _random.Next(10) switch
        {
            < 5 => BankRequestKind.Transfer,
            5 => BankRequestKind.Remind,
            6 => BankRequestKind.Compare,
            7 => BankRequestKind.Audit,
            8 when busyKey is not null => BankRequestKind.Look,
            _ => BankRequestKind.Read,
        };
        if (kind == BankRequestKind.Compare && Requests.FindLast(request => request.Kind == BankRequestKind.Transfer) is { } last)
        {
            return Add(new(number, kind, last.Key, Id: null) { To = last.To }); // its money may be on its way
        }

        kind = kind == BankRequestKind.Compare ? BankRequestKind.Read : kind;
        var id = kind is BankRequestKind.Read or BankRequestKind.Audit ? null
            : _random.Chance(0.5) ? $"r{number}"
            : $"node1 {number}"; // as nodes make them: with a space
        return Add(new(number, kind, key, id)
        {
            To = _random.Pick(keys),
            Cents = _random.Next(1, busyKey is null ? 60 : 6), // a busy account must not be empty all the time
            RemindAfter = _random.SecondsByScale(0.01, 5),
        });
    }

    private BankRequest Add(BankRequest request)
    {
        Requests.Add(request);
        return request;
    }

    private async Task SendAsync(BankRequest request)
    {
        Waiting++;
        if (request.Kind is BankRequestKind.Compare or BankRequestKind.Audit)
        {
            await (request.Kind == BankRequestKind.Compare ? CompareAsync(request) : AuditAsync(request));
            Waiting--;
            return;
        }

        if (request.Kind == BankRequestKind.Look)
        {
            var sent = await AskAsync(request, mayHaveRun: false, ToPayload("look", ""));
            request.Seen = JsonSerializer.Deserialize<int[]>(sent)!;
            request.AcknowledgedAt = world.Now;
            Waiting--;
            return;
        }

        var before = _acknowledged[request.Key];
        var answer = await AskAsync(request, mayHaveRun: false);
        if (request.Kind == BankRequestKind.Read)
        {
            Check(request, answer, before);
        }
        else
        {
            Note(request, answer);
            if (!request.Id!.Contains(' ') && _random.Chance(0.4)) // no node repeats a request that was answered
            {
                await Delay(_random.SecondsByScale(0.001, 3));
                var again = await AskAsync(request, mayHaveRun: true);
                if (again != answer && !request.MayBeForgotten)
                {
                    Faults.Add($"it was answered with {answer}, and then with {again}: {request.Timeline()}");
                }
            }
        }

        Waiting--;
    }

    /// <summary>Whoever has seen that money has arrived must not find it at its sender any more.</summary>
    private async Task CompareAsync(BankRequest request)
    {
        var received = Read(await AskAsync(request with { Key = request.To! }, mayHaveRun: false, ToPayload("transfers", """{"received":true}""")));
        var sent = Read(await AskAsync(request, mayHaveRun: false, ToPayload("transfers", """{"received":false}""")));
        var missing = received.Where(number => Requests[number] is { MayBeForgotten: false } one && one.Key == request.Key).Except(sent).ToArray();
        if (missing.Length > 0 && !request.MayBeForgotten)
        {
            Stale.Add((request.Key, $"{request.To} has got #{missing[0]}, which {request.Key} has not sent: {request.Timeline()}"));
        }

        static int[] Read(string numbers) => JsonSerializer.Deserialize<int[]>(numbers)!;
    }

    private void Check(BankRequest request, string answer, int before)
    {
        if (int.Parse(answer, CultureInfo.InvariantCulture) < before && !request.MayBeForgotten)
        {
            Stale.Add((request.Key, $"it has read change {answer} of {request.Key}, and change {before} was acknowledged before: {request.Timeline()}"));
        }
    }

    private void Note(BankRequest request, string answer)
    {
        request.IsRefused = answer.StartsWith("Refused", StringComparison.Ordinal);
        if (!request.IsRefused)
        {
            request.AcknowledgedAt = world.Now;
            if (request.MayBeForgotten)
            {
                return;
            }

            _acknowledged[request.Key] = Math.Max(_acknowledged[request.Key], int.Parse(answer, CultureInfo.InvariantCulture));
        }
    }

    /// <summary>Sends a request until it is answered, as the router of a caller's node does.</summary>
    private async Task<string> AskAsync(BankRequest request, bool mayHaveRun, ReadOnlyMemory<byte>? call = null)
    {
        var payload = call ?? PayloadOf(request);
        while (true)
        {
            var letter = new Letter(request.Key, payload, request.Id, mayHaveRun, _random.Pick(Deadlines));
            Add(request, $"asked{(mayHaveRun ? " again" : "")}");
            var answer = await letters.SendAsync(sender: null, letter);
            var text = answer.Outcome == Outcome.Replied ? Encoding.UTF8.GetString(answer.Payload.Span) : $"{answer.Outcome} {answer.Reason} {answer.Detail}";
            Add(request, text);
            if (answer.Outcome is Outcome.Replied or Outcome.Refused)
            {
                return text;
            }

            mayHaveRun |= answer.Outcome is not (Outcome.Rejected or Outcome.Unreachable);
            await Delay(_random.SecondsByScale(0.002, 0.2));
        }
    }

    private void Add(BankRequest request, string what)
    {
        request.Events.Add($"{world.Now:mm\\:ss\\.ffffff} {what}");
        world.Trace.Add($"{request}: {what}");
    }

    private static ReadOnlyMemory<byte> PayloadOf(BankRequest request) => request.Kind switch
    {
        BankRequestKind.Transfer => ToPayload("transfer", $$"""{"number":{{request.Number}},"receiver":"{{request.To}}","cents":{{request.Cents}}}"""),
        BankRequestKind.Remind => ToPayload("remind", $$"""{"number":{{request.Number}},"milliseconds":{{(int)request.RemindAfter.TotalMilliseconds}}}"""),
        _ => ToPayload("changes", ""),
    };

    private static ReadOnlyMemory<byte> ToPayload(string method, string arguments) => TypedCall.ToPayload(method, Encoding.UTF8.GetBytes(arguments));

    private Task Delay(TimeSpan delay)
    {
        var end = new TaskCompletionSource();
        world.After(delay, end.SetResult);
        return end.Task;
    }
}
