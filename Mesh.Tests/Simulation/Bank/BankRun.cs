using Mesh.Background;
using Mesh.Contracts;
using Mesh.Keys;
using Mesh.Storage;

namespace Mesh.Tests.Simulation.Bank;

/// <summary>
/// Simulates a bank on several nodes under one seed. Its accounts send money to each other by messages and remind themselves, while nodes, keys
/// and the database fail. In the end each request has taken effect once, and no cent is lost. The same seed gives the same run.
/// </summary>
internal sealed class BankRun
{
    /// <summary>An account that reminders call. Nobody else does.</summary>
    public const string Card = "card";

    private static readonly TimeSpan Suffered = TimeSpan.FromSeconds(8);
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan Step = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LongestRequest = TimeSpan.FromSeconds(5);
    private static readonly string[] Keys = ["anna", "ben", "carl", "dora", "emil"];

    private readonly World _world;
    private readonly Safeguards _safeguards;
    private readonly StoreServer _server;
    private readonly KeyOwners _owners;
    private readonly Letters _letters;
    private readonly BankCallers _callers;
    private readonly BankFaults _faults;
    private readonly BankQueries _queries;
    private readonly Surroundings _surroundings;
    private readonly List<string> _broken = [];
    private readonly List<CommitCounts> _commits = []; // of each process that has run
    private bool _hasRetried;
    private bool _isReplica;
    private bool _hasBusyAccount;

    private BankRun(ulong seed, Safeguards safeguards, Trace trace)
    {
        _world = new World(seed, trace);
        trace.World = _world;
        _safeguards = safeguards;
        _server = new StoreServer(_world, safeguards);
        _owners = new KeyOwners(_world, [.. Keys, Card]);
        _letters = new Letters(_world, _owners);
        var isFailover = _world.Random.Chance(0.3); // by itself: slow messages are parked if they meet several faults
        _surroundings = new Surroundings(_world, _letters) { FailsBehindCalls = true, HasSlowMessages = isFailover };
        _callers = new BankCallers(_world, _letters, Keys);
        _faults = new BankFaults(_world, _owners, _server, _callers, Start) { IsFailover = isFailover };
        _queries = new BankQueries(_world, _owners, _server);
    }

    /// <summary>Runs one seed, on a thread of its own: nothing else runs there, and it has no context.</summary>
    public static Verdict Run(
        ulong seed, Safeguards? safeguards = null, bool traced = false, bool isReplica = false, bool hasBusyAccount = false)
    {
        Verdict? verdict = null;
        var thread = new Thread(() => verdict = new BankRun(seed, safeguards ?? Safeguards.All, new Trace(traced))
        {
            _isReplica = isReplica,
            _hasBusyAccount = hasBusyAccount,
        }.Run(seed));
        thread.Start();
        thread.Join();
        return verdict!;
    }

    private Verdict Run(ulong seed)
    {
        AccountService.Enter(_surroundings);
        _world.After(TimeSpan.Zero, () =>
        {
            for (var node = 1; node <= 3; node++)
            {
                _owners.Add(Start($"node{node}"));
            }

            _faults.Draw(TimeSpan.Zero, Suffered);
            _callers.Run(Suffered, perSecond: 12);
            _queries.Start(Suffered);
            if (_hasBusyAccount)
            {
                _callers.RunBursts(Keys[0], Suffered);
            }
        });
        _world.RunUntil(Suffered);
        while (_world.Now < _faults.HealedAt)
        {
            _world.RunUntil(_world.Now + Step);
            CheckSum();
        }

        var (healed, answered) = (_world.Now, _world.Now);
        while (!(_callers.Waiting == 0 && Audit().IsSettled) && _world.Now < healed + Patience)
        {
            _world.RunUntil(_world.Now + Step);
            answered = _callers.Waiting == 0 ? answered : _world.Now;
            if (_world.Now - answered > LongestRequest && _surroundings.FailsBehindCalls)
            {
                _server.RemoveOldReplies(); // what has failed behind a call so far has done so for longer than replies to callers are kept
                _surroundings.FailsBehindCalls = false;
            }

            // Two processes have ended while a method ran. Or its key has changed nodes twice, or the database has forgotten how the method ended:
            // the next owner can't tell.
            _hasRetried |= _server.RetryParked();
        }

        Check();
        return new Verdict(seed, [.. _broken.Concat(_surroundings.Violations).Concat(_server.Violations).Concat(_world.Faults)], _callers.Requests.Count, _world.Trace.Lines) { Test = nameof(BankTests) };
    }

    private BankAudit Audit() => new(_server.Tables, Keys);

    private void CheckSum()
    {
        var audit = Audit();
        _broken.AddRange(audit.FindLedgerErrors());
        if (audit.SumFault() is { } fault)
        {
            _broken.Add($"after {_world.Now.TotalSeconds} s {fault}");
        }
    }

    private void Check()
    {
        CheckSum();
        _broken.AddRange(_callers.Faults);
        if (_hasBusyAccount && !_commits.SelectMany(commits => commits.SharingCalls).Any())
        {
            _broken.Add("no calls to the busy account have shared a commit");
        }

        _broken.AddRange(_callers.Stale.Where(stale => !_owners.Contested.Contains(stale.Key)).Select(stale => stale.Fault));
        if (_callers.Waiting > 0)
        {
            _broken.Add($"all was well for {Patience}, and {_callers.Waiting} callers have no answer");
        }
        else if (!Audit().IsSettled)
        {
            _broken.Add($"all was well for {Patience}, and these wait: {string.Join(", ", _server.Tables.AllMail)}");
        }
        else
        {
            _broken.AddRange(Audit().Faults(_callers.Requests, isOrdered: !_hasRetried));
            CheckQuery();
        }
    }

    /// <summary>At the end, a query must agree with the accounts' own answers.</summary>
    private void CheckQuery()
    {
        var comparison = CompareAsync();
        for (var end = _world.Now + Patience; !comparison.IsCompleted && _world.Now < end;)
        {
            _world.RunUntil(_world.Now + (Step / 10));
        }

        if (!comparison.IsCompletedSuccessfully)
        {
            _broken.Add($"all was well for {Patience}, and no query was answered: {comparison.Exception}");
        }

        async Task CompareAsync()
        {
            Dictionary<string, int>? found = null;
            while (found is null)
            {
                found = await _queries.FindAsync(cents: 0);
            }

            foreach (var key in Keys)
            {
                // An account without state has its first balance.
                if (await _callers.GetBalanceAsync(key) is var own && own != found.GetValueOrDefault(key, Account.FirstCents))
                {
                    _broken.Add($"a query disagrees with {key}, which says that it has {own} cents");
                }
            }
        }
    }

    private BankNode Start(string name)
    {
        var member = BankNode.NewMember(name, incarnation: _commits.Count + 1);
        var node = new BankNode(_world, member, _server, _safeguards, () => _owners.View, LookAsync, isReplica: _isReplica);
        _commits.Add(node.Commits);
        return node;
    }

    /// <summary>Tells a key of its mail, as nodes do: by an ordinary request.</summary>
    private Task<AttemptReply> LookAsync(BankNode sender, DurableKey key) =>
        _letters.SendAsync(sender, new Letter(key.Key, KeyCalls.Mail, Id: null, MayHaveRun: false, TimeSpan.FromSeconds(2)));
}
