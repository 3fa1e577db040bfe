using Mesh.Background;
using Mesh.Contracts;
using Mesh.Keys;
using Mesh.Storage;
using Mesh.Tests.Simulation.Bank;

namespace Mesh.Tests.Simulation.Topics;

/// <summary>
/// Simulates topics under one seed: agencies publish and followers subscribe, while nodes, keys and the database fail as those of the
/// bank do, and each node is replaced once. In the end each event has taken effect once in each subscriber, in its order.
/// </summary>
internal sealed class NewsRun
{
    private static readonly TimeSpan Calm = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan Suffered = Calm + TimeSpan.FromSeconds(8);
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan Step = TimeSpan.FromSeconds(1);
    private static readonly string[] Agencies = ["north", "south", "west"];
    private static readonly string[] Desks = ["politics", "sports"];

    private static readonly StoredService[] Services =
    [
        StoredService.Topics,
        StoredService.Of<IAgency, NewsService, NewsLog>(),
        StoredService.Of<IDesk, NewsService, NewsLog>(),
        StoredService.Of<IFollower, NewsService, NewsLog>(),
    ];

    private readonly World _world;
    private readonly Safeguards _safeguards;
    private readonly string[] _followers;
    private readonly StoreServer _server;
    private readonly KeyOwners _owners;
    private readonly Letters _letters;
    private readonly NewsCallers _callers;
    private readonly BankFaults _faults;
    private readonly HashSet<string> _overtaken = [];
    private int _starts;

    private NewsRun(ulong seed, int followers, Safeguards safeguards, Trace trace)
    {
        _world = new World(seed, trace);
        trace.World = _world;
        (_safeguards, _followers) = (safeguards, [.. Enumerable.Range(0, followers).Select(number => $"f{number}")]);
        _server = new StoreServer(_world, safeguards);
        var topics = Desks.Select(desk => new TopicKey("news", desk))
            .SelectMany(topic => Enumerable.Range(0, 16).Select(topic.Next).Prepend(topic)); // no page behind these gets full
        _owners = new KeyOwners(_world, [.. Agencies, .. Desks, .. topics.Select(topic => topic.ToString()), .. _followers]);
        _letters = new Letters(_world, _owners);
        _callers = new NewsCallers(_world, _letters, Agencies, Desks);
        _faults = new BankFaults(_world, _owners, _server, _callers, Start) { ForgetsNothing = true };
    }

    /// <summary>Runs one seed, on a thread of its own: nothing else runs there, and it has no context.</summary>
    public static Verdict Run(ulong seed, int followers, Safeguards? safeguards = null, bool traced = false)
    {
        Verdict? verdict = null;
        var thread = new Thread(() => verdict = new NewsRun(seed, followers, safeguards ?? Safeguards.All, new Trace(traced)).Run(seed));
        thread.Start();
        thread.Join();
        return verdict!;
    }

    private Verdict Run(ulong seed)
    {
        _world.After(TimeSpan.Zero, Begin);
        _world.RunUntil(Suffered);
        while (_world.Now < _faults.HealedAt || (!IsSettled && _world.Now < _faults.HealedAt + Patience))
        {
            _world.RunUntil(_world.Now + Step);

            // Two processes have ended while it ran, or its key has changed nodes twice. The keys of topics never park anything.
            _overtaken.UnionWith(_server.Tables.AllMail.Where(one => one.Message.State == WorkState.Failed).Select(one => one.Key.Key));
            _server.RetryParked();
        }

        var broken = IsSettled
            ? new NewsAudit(_server.Tables, _callers, _overtaken).Faults(Desks)
            : [$"all was well for {Patience}, and {_callers.Waiting} callers and {_server.Tables.AllMail.Count()} messages wait"];
        return new Verdict(seed, [.. broken, .. _world.Faults], _callers.Reports.Count, _world.Trace.Lines) { Test = nameof(TopicTests) };
    }

    private bool IsSettled => _callers.Waiting == 0 && !_server.Tables.AllMail.Any();

    private void Begin()
    {
        for (var number = 1; number <= 3; number++)
        {
            var name = $"node{number}";
            _owners.Add(Start(name));
            _world.After(Calm + (number * (Suffered - Calm) / 4), () => Replace(name));
        }

        foreach (var (number, follower) in _followers.Index()) // most follow one desk, and every fifth comes in the midst of it
        {
            var (desk, until) = (Desks[number % 10 == 0 ? 1 : 0], number % 5 == 1 ? Suffered : Calm / 2);
            _world.After(_world.Random.Between(TimeSpan.Zero, until), () => _ = _callers.FollowAsync(follower, desk));
        }

        _faults.Draw(Calm, Suffered);
        _world.After(Calm, () => _callers.Run(Suffered, perSecond: 2));
    }

    /// <summary>Replaces a node as a rolling upgrade does: it hands its keys over, ends, and starts again.</summary>
    private void Replace(string name)
    {
        var others = _owners.Live.Where(node => node.Name != name).ToArray();
        if (others.Length == 0 || _owners.Live.FirstOrDefault(node => node.Name == name) is not { } old)
        {
            return;
        }

        _world.Trace.Add($"{name} is replaced");
        foreach (var key in _owners.Keys.Where(key => _owners.NodeOf(key) == old).ToArray())
        {
            _owners.Move(key, _world.Random.Pick(others));
        }

        _world.After(Step, () =>
        {
            if (old.IsAlive) // otherwise a fault has killed it, and starts it again
            {
                old.Dispose();
                _owners.Replace(old);
                _owners.Add(Start(name));
            }
        });
    }

    private BankNode Start(string name) =>
        new(_world, BankNode.NewMember(name, ++_starts, Services), _server, _safeguards, () => _owners.View, LookAsync, Services);

    private Task<AttemptReply> LookAsync(BankNode sender, DurableKey key) =>
        _letters.SendAsync(
            sender, new Letter(key.Key, KeyCalls.Mail, Id: null, MayHaveRun: false, TimeSpan.FromSeconds(2)) { Service = key.Service });
}
