using System.Text;
using System.Text.Json;
using Mesh.Contracts;
using Mesh.Primitives;
using Mesh.Tests.Simulation.Bank;
using Mesh.TypedServices;
using Mesh.Workflows;

namespace Mesh.Tests.Simulation.Workflows;

/// <summary>
/// Simulates workflows under one seed, while nodes, keys and the database fail as those of the bank do. One node is paused for longer than a
/// lease, and a rolling deployment adds a step. Even seeds run in replica mode.
/// </summary>
internal sealed class ShipmentRun : ICallers
{
    private static readonly TimeSpan FaultsEnd = TimeSpan.FromSeconds(12);
    private static readonly TimeSpan LongPause = TimeSpan.FromSeconds(14);
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private static readonly StoredService Depots = StoredService.Of<IDepot, DepotService, Depot>();

    private readonly World _world;
    private readonly int _instances;
    private readonly Safeguards _safeguards;
    private readonly WorkflowRule _disabledRules;
    private readonly bool _isReplica;
    private readonly StoreServer _server;
    private readonly KeyOwners _owners;
    private readonly Letters _letters;
    private readonly BankFaults _faults;
    private readonly SeededRandom _random;
    private readonly Dictionary<BankNode, ShipmentNode> _engines = [];
    private readonly HashSet<string> _upgraded = [];
    private readonly Dictionary<(string Key, string Step), string> _stepIds = [];
    private readonly List<string> _broken = [];
    private int _starts;
    private int _waitingCallers;

    private ShipmentRun(ulong seed, int instances, Safeguards safeguards, WorkflowRule disabledRules, Trace trace)
    {
        trace.World = _world = new World(seed, trace);
        (_instances, _safeguards, _disabledRules, _isReplica, _random) = (instances, safeguards, disabledRules, seed % 2 == 0, _world.Random.Fork());
        _server = new StoreServer(_world, safeguards.Store);
        var children = Numbers.Where(ShipmentWorkflow.HasChild).Select(number => $"s{number}-child");
        _owners = new KeyOwners(_world, [.. Numbers.Select(number => $"s{number}"), .. children, .. DepotKeys]);
        _letters = new Letters(_world, _owners);
        _faults = new BankFaults(_world, _owners, _server, this, Start) { ForgetsNothing = true };
    }

    private static IEnumerable<string> DepotKeys => Enumerable.Range(0, ShipmentWorkflow.Depots).Select(number => $"depot-{number}");

    private IEnumerable<int> Numbers => Enumerable.Range(0, _instances);

    /// <summary>Runs one seed on a thread of its own, which has no execution context of the test.</summary>
    public static Verdict Run(ulong seed, int instances, Safeguards? safeguards = null, WorkflowRule disabledRules = default, bool traced = false)
    {
        Verdict? verdict = null;
        var thread = new Thread(() => verdict = new ShipmentRun(seed, instances, safeguards ?? Safeguards.All, disabledRules, new Trace(traced)).Run(seed));
        thread.Start();
        thread.Join();
        return verdict!;
    }

    /// <summary>The instances keep the nodes busy, so a fault needs no further requests.</summary>
    public void SendAtOnce(int count)
    {
    }

    public void ForgetSince(TimeSpan time) => throw new NotSupportedException("This database forgets nothing.");

    private Verdict Run(ulong seed)
    {
        _world.After(TimeSpan.Zero, Begin);
        _world.RunUntil(FaultsEnd + LongPause);
        while (_world.Now < _faults.HealedAt || (!IsSettled() && _world.Now < _faults.HealedAt + Timeout))
        {
            _world.RunUntil(_world.Now + Second);
            _server.RetryParked(); // two processes have ended while the message ran
            ResumeLostSteps();
        }

        Audit();
        return new(seed, [.. _broken.Distinct().Take(10), .. _world.Faults], _instances, _world.Trace.Lines) { Test = nameof(ShipmentTests) };
    }

    private void Begin()
    {
        for (var number = 1; number <= 3; number++)
        {
            var name = $"node{number}";
            _owners.Add(Start(name));
            _world.After(number * FaultsEnd / 4, () => Deploy(name));
        }

        foreach (var number in Numbers)
        {
            _world.After(_random.Between(TimeSpan.Zero, FaultsEnd), () => _ = StartAndConfirmAsync(number));
        }

        _faults.Draw(Second, FaultsEnd);
        _world.After(_random.Between(Second, FaultsEnd), Pause);
    }

    private BankNode Start(string name)
    {
        var build = _upgraded.Contains(name) ? typeof(NewShipmentWorkflow) : typeof(ShipmentWorkflow);
        var engine = new ShipmentNode(_world, _letters, build, _disabledRules, WorkAsync);
        StoredService[] services = [Depots, engine.CreateService()];
        var node = new BankNode(
            _world, BankNode.NewMember(name, ++_starts, services), _server, _safeguards, () => _owners.View, NotifyAsync, services, _isReplica);
        _engines[node] = engine;
        return node;
    }

    /// <summary>Replaces a node with the new build: the node drains its steps, hands its keys over, and starts again.</summary>
    private void Deploy(string name)
    {
        _upgraded.Add(name);
        if (_owners.Live.FirstOrDefault(node => node.Name == name) is not { } old)
        {
            return; // a fault has killed it, and starts it again
        }

        _world.Trace.Add($"{name} is replaced");
        old.Schedule(TimeSpan.Zero, () => _ = _engines[old].Engine?.Steps.DrainAsync(Second, CancellationToken.None));
        _world.After(Second, () =>
        {
            var others = _owners.Live.Where(node => node != old).ToArray();
            foreach (var key in _owners.Keys.Where(key => others.Length > 0 && _owners.NodeOf(key) == old).ToArray())
            {
                _owners.Move(key, _random.Pick(others));
            }
        });
        _world.After(2 * Second, () =>
        {
            if (old.IsAlive)
            {
                old.Dispose();
                _owners.Replace(old);
                _owners.Add(Start(name));
            }
        });
    }

    /// <summary>Pauses a node for so long that other nodes repeat its steps.</summary>
    private void Pause()
    {
        var candidates = _owners.Live.Where(node => !node.IsFrozen && _upgraded.Contains(node.Name) && _engines[node].Engine is { Steps.Capacity: > 0 }).ToArray();
        if (candidates.Length == 0)
        {
            _world.After(Second, Pause);
            return;
        }

        var node = _random.Pick(candidates);
        _world.Trace.Add($"{node.Name} is paused for longer than a lease");
        node.Freeze();
        _world.After(Second, () => _owners.Replace(node));
        _world.After(LongPause, () =>
        {
            node.Resume();
            _owners.Return(node);
        });
    }

    private async Task<int> WorkAsync(string key, string step, StepContext context, int value)
    {
        if (Read(key).Open.Find(open => open.Name == step) is not { Outcome: null })
        {
            _broken.Add($"a step ran while the store had its result, or did not have the step: '{step}' of {key}");
        }

        if (_stepIds.GetValueOrDefault((key, step), context.Id) != (_stepIds[(key, step)] = context.Id))
        {
            _broken.Add($"the ID of a step has changed: '{step}' of {key}");
        }

        var end = new TaskCompletionSource();
        _world.Running!.Schedule(_random.SecondsByScale(0.001, 3), () => end.TrySetResult());
        using var stop = context.CancellationToken.Register(() => end.TrySetCanceled());
        await end.Task;
        return context.Attempt == 1 && _random.Chance(0.1) ? throw new IOException("The carrier does not answer.") : value;
    }

    private async Task StartAndConfirmAsync(int number)
    {
        _waitingCallers++;
        await CallAsync($"s{number}", "start", $$"""{"input":{{number}}}""");
        await DelayAsync(_random.SecondsByScale(0.01, 10));
        await CallAsync($"s{number}", "confirm", """{"confirmation":{"points":1000}}""");
        _waitingCallers--;
    }

    private async Task CallAsync(string key, string method, string arguments)
    {
        var payload = TypedCall.ToPayload(method, Encoding.UTF8.GetBytes(arguments));
        var letter = new Letter(key, payload, $"{key}-{method}", MayHaveRun: false, Second) { Service = ShipmentNode.Service };
        while (await _letters.SendAsync(sender: null, letter) is { Outcome: not Outcome.Replied } answer && _world.Now < Timeout)
        {
            letter = letter with { MayHaveRun = letter.MayHaveRun || answer.Outcome is not (Outcome.Rejected or Outcome.Unreachable) };
            await DelayAsync(_random.SecondsByScale(0.01, 0.5));
        }
    }

    private Task DelayAsync(TimeSpan time)
    {
        var end = new TaskCompletionSource();
        _world.After(time, end.SetResult);
        return end.Task;
    }

    private Task<AttemptReply> NotifyAsync(BankNode sender, Mesh.Storage.DurableKey key) =>
        _letters.SendAsync(sender, new Letter(key.Key, KeyCalls.Mail, Id: null, MayHaveRun: false, 2 * Second) { Service = key.Service });

    /// <summary>Does what an operator does after three nodes were lost during one step.</summary>
    private void ResumeLostSteps()
    {
        foreach (var key in _owners.Keys.Where(key => key[0] == 's' && Read(key).Error?.Code == "step-lost"))
        {
            _ = _letters.SendAsync(sender: null, new(key, TypedCall.ToPayload("$resume", "{}"u8), Id: null, MayHaveRun: false, Second) { Service = ShipmentNode.Service });
        }
    }

    private Instance Read(string key) => Read<WorkflowState>(ShipmentNode.Service, key).Instance;

    private T Read<T>(string service, string key)
        where T : new() =>
        _server.Tables.Read(new(service, key))?.Stored.State is { } state ? JsonSerializer.Deserialize<T>(state, ContractJson.Options)! : new();

    private bool IsSettled() => _waitingCallers == 0 && !_server.Tables.AllMail.Any() && Numbers.All(number => Read($"s{number}").EndedAt is not null);

    private void Audit()
    {
        var effects = DepotKeys.SelectMany(key => Read<Depot>("depot", key).Effects).ToDictionary();
        foreach (var number in Numbers)
        {
            var instance = Read($"s{number}");
            if (instance is not { Phase: WorkflowPhase.Completed, Signals: [] } || instance.Result?.Text != $"{ShipmentWorkflow.GetResult(number)}")
            {
                _broken.Add($"an instance has not completed with its result: s{number} is {RawJson.FromRecord(instance).Text}");
            }

            _broken.AddRange(
                from effect in ShipmentWorkflow.Effects
                let count = effects.GetValueOrDefault($"s{number} {effect}")
                where count != 1
                select $"a call has not taken effect once: '{effect}' of s{number}, {count} times");
        }
    }
}
