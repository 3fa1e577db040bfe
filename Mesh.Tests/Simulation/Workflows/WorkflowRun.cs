using System.Text;
using System.Text.Json;
using Mesh.Background;
using Mesh.Contracts;
using Mesh.Tests.Simulation.Bank;
using Mesh.TypedServices;
using Mesh.Workflows;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Tests.Simulation.Workflows;

/// <summary>
/// Simulates a workflow under one seed, while nodes, keys and the database fail as those of the bank do. One node is paused for longer
/// than a lease, and a rolling deployment replaces each node. Even seeds run in replica mode.
/// </summary>
internal abstract class WorkflowRun : ICallers
{
    protected static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    protected static readonly TimeSpan Timeout = TimeSpan.FromMinutes(10);

    private static readonly TimeSpan FaultsEnd = TimeSpan.FromSeconds(12);
    private static readonly TimeSpan LongPause = TimeSpan.FromSeconds(14);

    private readonly RunSettings _settings;
    private readonly string _service;
    private readonly string[] _instanceKeys;
    private readonly KeyOwners _owners;
    private readonly Letters _letters;
    private readonly BankFaults _faults;
    private readonly Dictionary<BankNode, EngineNode> _engines = [];
    private readonly HashSet<string> _upgraded = [];
    private int _starts;
    private int _waitingCallers;

    protected WorkflowRun(RunSettings settings, string service, IEnumerable<string> instanceKeys, IEnumerable<string> otherKeys)
    {
        var trace = new Trace(settings.IsTraced);
        trace.World = World = new World(settings.Seed, trace);
        (_settings, _service, _instanceKeys, Random) = (settings, service, [.. instanceKeys], World.Random.Fork());
        Server = new StoreServer(World, settings.Safeguards);
        _owners = new KeyOwners(World, [.. _instanceKeys, .. otherKeys]);
        _letters = new Letters(World, _owners);
        _faults = new BankFaults(World, _owners, Server, this, Start) { ForgetsNothing = true };
    }

    protected World World { get; }

    protected SeededRandom Random { get; }

    protected StoreServer Server { get; }

    /// <summary>The promises that the run has broken.</summary>
    protected List<string> Broken { get; } = [];

    /// <summary>Whether each node has one worker, and the long pause comes just before a step begins.</summary>
    protected bool QueuesSteps { get; init; }

    protected IEnumerable<int> Numbers => _settings.Numbers;

    /// <summary>The instances keep the nodes busy, so a fault needs no further requests.</summary>
    public void SendAtOnce(int count)
    {
    }

    public void ForgetSince(TimeSpan time) => throw new NotSupportedException("This database forgets nothing.");

    /// <summary>Runs one seed on a thread of its own, which has no execution context of the test.</summary>
    protected static Verdict Run(Func<WorkflowRun> create, string test)
    {
        Verdict? verdict = null;
        var thread = new Thread(() => verdict = create().Run() with { Test = test });
        thread.Start();
        thread.Join();
        return verdict!;
    }

    /// <summary>Returns the services of a node, and registers the dependencies of the workflow's class.</summary>
    protected abstract StoredService[] CreateServices(EngineNode node, IServiceCollection dependencies, bool isUpgraded);

    /// <summary>Does all that the caller of one instance does.</summary>
    protected abstract Task RunCallerAsync(int number);

    protected abstract Instance ReadInstance(string key);

    protected abstract bool HaveAllEnded();

    protected abstract void Audit();

    /// <summary>Repeats a call under one ID until it has a result, which it returns as JSON.</summary>
    protected async Task<string> CallAsync(string key, string method, string arguments, string? id = null)
    {
        var payload = TypedCall.ToPayload(method, Encoding.UTF8.GetBytes(arguments));
        var letter = new Letter(key, payload, $"{key}-{id ?? method}", MayHaveRun: false, Second) { Service = _service };
        AttemptReply answer;
        while ((answer = await _letters.SendAsync(sender: null, letter)).Outcome != Outcome.Replied && World.Now < Timeout)
        {
            letter = letter with { MayHaveRun = letter.MayHaveRun || answer.Outcome is not (Outcome.Rejected or Outcome.Unreachable) };
            await DelayAsync(Random.SecondsByScale(0.01, 0.5));
        }

        return answer.Outcome == Outcome.Replied ? Encoding.UTF8.GetString(answer.Payload.Span) : $"{answer.Outcome}: {answer.Detail}";
    }

    protected Task DelayAsync(TimeSpan time)
    {
        var end = new TaskCompletionSource();
        World.After(time, end.SetResult);
        return end.Task;
    }

    /// <summary>Lets time pass in a step.</summary>
    protected async Task WorkAsync(TimeSpan time, StepContext step)
    {
        var end = new TaskCompletionSource();
        World.Running!.Schedule(time, () => end.TrySetResult());
        using var stop = step.CancellationToken.Register(() => end.TrySetCanceled());
        await end.Task;
    }

    protected T Read<T>(string service, string key)
        where T : new() =>
        Server.Tables.Read(new(service, key))?.Stored.State is { } state
            ? JsonSerializer.Deserialize<T>(state, ContractJson.Options)!
            : new();

    private Verdict Run()
    {
        World.After(TimeSpan.Zero, Begin);
        World.RunUntil(FaultsEnd + LongPause);
        while (World.Now < _faults.HealedAt || (!IsSettled() && World.Now < _faults.HealedAt + Timeout))
        {
            World.RunUntil(World.Now + Second);
            Server.RetryParked(); // two processes have ended while the message ran
            ResumeLostSteps();
        }

        Audit();
        return new(_settings.Seed, [.. Broken.Distinct().Take(10), .. World.Faults], _settings.Instances, World.Trace.Lines);
    }

    private void Begin()
    {
        for (var number = 1; number <= 3; number++)
        {
            var name = $"node{number}";
            _owners.Add(Start(name));
            World.After(number * FaultsEnd / 4, () => Deploy(name));
        }

        foreach (var number in Numbers)
        {
            World.After(Random.Between(TimeSpan.Zero, FaultsEnd), () => _ = CountCallerAsync(number));
        }

        _faults.Draw(Second, FaultsEnd);
        World.After(Random.Between(Second, FaultsEnd), Pause);
    }

    private async Task CountCallerAsync(int number)
    {
        _waitingCallers++;
        await RunCallerAsync(number);
        _waitingCallers--;
    }

    private BankNode Start(string name)
    {
        var dependencies = new ServiceCollection();
        var engine = new EngineNode(World, _owners, _letters, dependencies);
        var services = CreateServices(engine, dependencies, _upgraded.Contains(name));
        var member = BankNode.NewMember(name, ++_starts, services);
        var node = new BankNode(
            World, member, Server, _settings.Safeguards, () => _owners.View, NotifyAsync, services, _settings.Seed % 2 == 0);
        _engines[node] = engine;
        node.Schedule(TimeSpan.Zero, () => engine.Start(node.Store));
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

        World.Trace.Add($"{name} is replaced");
        old.Schedule(TimeSpan.Zero, () => _ = _engines[old].Engine?.Steps.DrainAsync(Second, CancellationToken.None));
        World.After(Second, () =>
        {
            var others = _owners.Live.Where(node => node != old).ToArray();
            foreach (var key in _owners.Keys.Where(key => others.Length > 0 && _owners.NodeOf(key) == old).ToArray())
            {
                _owners.Move(key, Random.Pick(others));
            }
        });
        World.After(2 * Second, () =>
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
        var candidates = _owners.Live
            .Where(node => !node.IsFrozen && _upgraded.Contains(node.Name) && _engines[node].Engine is { Steps.IsDraining: false })
            .ToArray();
        if (candidates.Length == 0)
        {
            World.After(Second, Pause);
            return;
        }

        var node = Random.Pick(candidates);
        if (QueuesSteps)
        {
            _engines[node].BeforeNextStep = () => Pause(node);
        }
        else
        {
            Pause(node);
        }
    }

    private void Pause(BankNode node)
    {
        World.Trace.Add($"{node.Name} is paused for longer than a lease");
        node.Freeze();
        World.After(Second, () => _owners.Replace(node));
        World.After(LongPause, () =>
        {
            node.Resume();
            _owners.Return(node);
        });
    }

    private Task<AttemptReply> NotifyAsync(BankNode sender, Mesh.Storage.DurableKey key) =>
        _letters.SendAsync(sender, new Letter(key.Key, KeyCalls.Mail, Id: null, MayHaveRun: false, 2 * Second) { Service = key.Service });

    /// <summary>Does what an operator does after three nodes were lost during one step.</summary>
    private void ResumeLostSteps()
    {
        foreach (var key in _instanceKeys.Where(key => ReadInstance(key).Error?.Code == "step-lost"))
        {
            var letter =
                new Letter(key, TypedCall.ToPayload("$resume", "{}"u8), Id: null, MayHaveRun: false, Second) { Service = _service };
            _ = _letters.SendAsync(sender: null, letter);
        }
    }

    private bool IsSettled() => _waitingCallers == 0 && !Server.Tables.AllMail.Any() && HaveAllEnded();
}

/// <summary>What one run of a workflow simulation is given.</summary>
internal sealed record RunSettings(ulong Seed, int Instances, Safeguards Safeguards, bool IsTraced)
{
    public IEnumerable<int> Numbers => Enumerable.Range(0, Instances);
}
