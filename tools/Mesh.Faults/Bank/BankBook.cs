using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Globalization;
using Mesh.Faults.Records;
using Mesh.Faults.Services;
using Mesh.Faults.Traffic;

namespace Mesh.Faults.Bank;

/// <summary>Opens the accounts of a bank, pays between them, and keeps what callers were told. Thread-safe.</summary>
internal sealed class BankBook(RepeatingCaller caller)
{
    internal const int Accounts = 1_000;
    internal const long LeastCents = Account.ReminderCents + 1;

    private const int QuietAccounts = 20;
    private const long Opening = 10_000;
    private const long MostCents = 3_000;
    private const int BusyPartners = 20;
    private const int AtATime = 32;

    /// <summary>To whom an account pays. These are few, so that several messages of a pair can wait.</summary>
    private static readonly ImmutableArray<int> Distances = [1, 10, 100, 500];

    private static readonly ImmutableArray<string> Keys = [.. Enumerable.Range(0, Accounts).Select(number => $"account-{number}")];

    private readonly ToldNumbers _told = new();
    private readonly ConcurrentQueue<Payment> _payments = [];
    private readonly ConcurrentQueue<TimeSpan> _waits = [];
    private readonly ConcurrentDictionary<Task, bool> _underWay = new();
    private Span _lost;
    private readonly ConcurrentQueue<string> _old = [];
    private readonly ConcurrentQueue<string> _refusals = [];

    /// <summary>Accounts that neither callers nor reminders use, so that nothing loads them unasked.</summary>
    internal static ImmutableArray<string> QuietKeys { get; } = [.. Enumerable.Range(0, QuietAccounts).Select(number => $"quiet-{number}")];

    internal static ImmutableArray<string> AllKeys => [.. Keys, .. QuietKeys];

    /// <summary>How much money there is.</summary>
    internal static long Total => (Accounts + QuietAccounts) * Opening;

    /// <summary>All transfers so far.</summary>
    internal IReadOnlyCollection<Payment> Payments =>
        [.. _payments.Select(payment => payment.Number > 0 && payment.ToldAt >= _lost.From && payment.ToldAt < _lost.To ? payment with { Number = null } : payment)];

    /// <summary>How many requests have ended.</summary>
    internal int Requests => _waits.Count;

    /// <summary>How many attempts have ended without a result and were repeated, by cause.</summary>
    internal IReadOnlyDictionary<string, int> FailedAttempts => caller.Lost.Concat(caller.Unwanted).ToDictionary();

    /// <summary>The longest time that a caller waited.</summary>
    internal TimeSpan LongestWait => _waits.DefaultIfEmpty().Max();

    /// <summary>Answers that were older than what somebody had been told before: a sentence for each.</summary>
    internal IReadOnlyCollection<string> Old => _old;

    /// <summary>The codes of refusals for another cause than want of funds.</summary>
    internal IReadOnlyCollection<string> Refusals => _refusals;

    /// <summary>Completes when the requests that are under way at this moment have ended.</summary>
    internal Task WhenRequestsEndAsync() => Task.WhenAll(_underWay.Keys);

    /// <summary>Opens all accounts.</summary>
    /// <param name="remindEvery">The seconds between the reminders of an account.</param>
    /// <param name="remindingAccounts">How many accounts have reminders.</param>
    internal async Task OpenAsync(double remindEvery, int remindingAccounts)
    {
        await ForEachAsync(Keys, key => OpenAsync(key, Keys.IndexOf(key) < remindingAccounts ? remindEvery : 0)).ConfigureAwait(false);
        await ForEachAsync(QuietKeys, key => OpenAsync(key, 0)).ConfigureAwait(false);
    }

    /// <summary>Pays from some accounts to as many others, which take some seconds to accept it. Completes when the transfers are acknowledged.</summary>
    internal Task PaySlowlyAsync(Range accounts, double seconds) => ForEachAsync(Keys[accounts], key =>
    {
        var from = Keys.IndexOf(key);
        return PayAsync(key, Keys[from + Distances[^1]], LeastCents, $"slow-{key}", from, seconds: seconds);
    });

    /// <summary>Asks any account what it has, through any gateway.</summary>
    internal Task ReadAsync(Random random, string id) => ShowAsync(Keys[random.Next(Accounts)], random.Next());

    /// <summary>
    /// Called when the database has lost what was stored since a moment: nobody knows what became of that. Nodes may tell it on until they have reached
    /// the database, so no answer is taken for old before <see cref="CompareAnswers"/>.
    /// </summary>
    internal void ForgetSince(long moment)
    {
        _lost = new(moment, Monotonic.Now);
        _told.Suspend();
    }

    /// <summary>Called when all nodes have reached a database that had lost something.</summary>
    internal void CompareAnswers() => _told.Resume();

    /// <summary>Pays from any account to one of its partners. Now and then it asks afterwards, through another gateway, what the account has.</summary>
    internal async Task PayAsync(Random random, string id)
    {
        const int AsksEvery = 4;
        var (from, turn) = (random.Next(Accounts), random.Next());
        var to = (from + Distances[random.Next(Distances.Length)]) % Accounts;
        var cents = random.NextInt64(LeastCents, MostCents);
        var asks = random.Next(AsksEvery) == 0;
        await PayAsync(Keys[from], Keys[to], cents, $"pay-{id}", turn).ConfigureAwait(false);
        if (asks)
        {
            await ShowAsync(Keys[from], turn + 1).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Pays a small amount from the busy account, or now and then pays to that account and reads it. The account soon runs
    /// low, so that one batch has both transfers and refusals.
    /// </summary>
    internal async Task PayFromBusyAccountAsync(Random random, string id)
    {
        const int RefillsEvery = 8;
        const long MostBusyCents = 40;
        var (busy, partner, turn) = (Keys[0], Keys[random.Next(1, BusyPartners + 1)], random.Next());
        var cents = random.NextInt64(LeastCents, MostBusyCents);
        if (random.Next(RefillsEvery) > 0)
        {
            await PayAsync(busy, partner, cents, $"busy-{id}", turn).ConfigureAwait(false);
            return;
        }

        await PayAsync(partner, busy, cents * (RefillsEvery - 2), $"busy-{id}", turn).ConfigureAwait(false);
        await ShowAsync(busy, turn + 1).ConfigureAwait(false);
    }

    /// <summary>Pays, and returns the node that has done so.</summary>
    /// <param name="from">The account that pays.</param>
    /// <param name="to">The account that is paid.</param>
    /// <param name="cents">How much.</param>
    /// <param name="id">The id of the request.</param>
    /// <param name="turn">Which gateway to try first.</param>
    /// <param name="repeatAfter">See <see cref="Call.RepeatAfter"/>.</param>
    /// <param name="seconds">How long the receiver takes to accept it.</param>
    internal async Task<(Payment Payment, string Node)> PayAsync(
        string from, string to, long cents, string id, int turn, Task? repeatAfter = null, double seconds = 0)
    {
        var before = _told.Of(from);
        var answer = await (seconds > 0
            ? CallAsync(from, "transfer-slowly", new { to, cents, seconds }, id, turn, repeatAfter)
            : CallAsync(from, "transfer", new { to, cents }, id, turn, repeatAfter)).ConfigureAwait(false);
        if (answer.Code is { } code and not Account.InsufficientFunds)
        {
            _refusals.Enqueue(code);
        }

        var payment = new Payment(from, to, answer.IsReplied ? answer.Read<long>() : answer.Code is null ? null : 0, answer.Span.To);
        _payments.Enqueue(payment);
        if (payment.Number > 0)
        {
            _told.Add(before, ToldNumbers.SentTo(to), payment.Number.Value, SourceOf(answer));
        }

        return (payment, answer.Node);
    }

    /// <summary>Returns what an account has, and compares it with what anybody was told before.</summary>
    /// <exception cref="InvalidOperationException">It does not answer.</exception>
    internal async Task<AccountReport> ShowAsync(string key, int turn)
    {
        var before = _told.Of(key);
        var answer = await CallAsync(key, "show", new { }, id: null, turn).ConfigureAwait(false);
        return CheckFreshness(before, answer);
    }

    /// <summary>
    /// Reads the accounts that paid last through one gateway, even if the gateway is not ready, and checks that no answer is stale.
    /// A read that gets no answer is not repeated.
    /// </summary>
    internal async Task ShowLatestPayersAsync(Uri gateway)
    {
        const int Reads = 60;
        using var direct = new RepeatingCaller([gateway]);
        var payers = _payments.Where(payment => payment.Number > 0).TakeLast(Reads).Select(payment => payment.From);
        await Task.WhenAll(payers.Select(async key =>
        {
            var before = _told.Of(key);
            var read = new Call("account", key, "show", new { }) { GiveUpAfter = TimeSpan.FromSeconds(5) };
            var answer = await direct.CallAsync(read).ConfigureAwait(false);
            if (answer.IsReplied)
            {
                CheckFreshness(before, answer);
            }
        })).ConfigureAwait(false);
    }

    /// <summary>Returns all accounts by key.</summary>
    internal async Task<IReadOnlyDictionary<string, AccountReport>> ShowAllAsync()
    {
        var all = new ConcurrentDictionary<string, AccountReport>();
        await ForEachAsync([.. Keys, .. QuietKeys], async key => all[key] = await ShowAsync(key, all.Count).ConfigureAwait(false)).ConfigureAwait(false);
        return all;
    }

    /// <summary>Names who has answered, and when, as in the logs of nodes.</summary>
    private static string SourceOf(CallResult answer) =>
        string.Create(CultureInfo.InvariantCulture, $"{answer.Node} at {TimeProvider.System.GetUtcNow():HH:mm:ss.fff}");

    internal static Task ForEachAsync(ImmutableArray<string> keys, Func<string, Task> act) => Parallel.ForEachAsync(
        keys, new ParallelOptions { MaxDegreeOfParallelism = AtATime }, async (key, _) => await act(key).ConfigureAwait(false));

    private AccountReport CheckFreshness(ToldNumbers.Snapshot before, CallResult answer)
    {
        var report = answer.Read<AccountReport>();
        if (_told.Add(before, report.Account, SourceOf(answer)) is { } old)
        {
            _old.Enqueue(old);
        }

        return report;
    }

    private Task<CallResult> OpenAsync(string key, double remindEvery) =>
        CallAsync(key, "open", new { cents = Opening, remindEvery }, $"open-{key}", key.Length);

    private async Task<CallResult> CallAsync(string key, string method, object arguments, string? id, int turn, Task? repeatAfter = null)
    {
        var call = caller.CallAsync(new Call("account", key, method, arguments) { Id = id, Turn = turn, RepeatAfter = repeatAfter });
        _underWay[call] = true;
        var answer = await call.ConfigureAwait(false);
        _underWay.TryRemove(call, out _);
        _waits.Enqueue(repeatAfter is null ? answer.Took : TimeSpan.Zero); // who waits for something else is not kept waiting
        return answer;
    }
}
