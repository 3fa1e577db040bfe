using System.Collections.Concurrent;
using Mesh;

namespace Garage;

/// <summary>One run of the program. The sites <c>early</c> and <c>late</c> write the fixtures, and some of their work fails or hangs.</summary>
public sealed record Site(string Name)
{
    private readonly ConcurrentDictionary<string, TaskCompletionSource> _gates = new();

    public bool IsDrill => Name is "early" or "late";

    /// <summary>The work that has begun in this process.</summary>
    public ConcurrentQueue<string> Journal { get; } = new();

    public Task WaitAsync(string gate, CancellationToken cancellationToken = default) => GetGate(gate).Task.WaitAsync(cancellationToken);

    public void Open(string gate) => GetGate(gate).TrySetResult();

    private TaskCompletionSource GetGate(string gate) => _gates.GetOrAdd(gate, _ => new(TaskCreationOptions.RunContinuationsAsynchronously));
}

public sealed record Notes
{
    public string[] Entries { get; init; } = [];
}

[MeshService("logbook")]
public interface ILogbook
{
    ValueTask<int> Drive(int miles);

    ValueTask Refuel();

    Task Wash();

    [ReadOnly]
    Task<string> Read();
}

/// <summary>The constructor takes only a type of Mesh, so the level lets any replica answer <see cref="Read"/>.</summary>
public sealed class Logbook(IState<Notes> state) : ILogbook
{
    public async ValueTask<int> Drive(int miles) => miles > 0 ? Add($"{miles}") : throw MeshException.Refused("bad-miles", "The miles must be positive.");

    public async ValueTask Refuel() => Add("fuel");

    public async Task Wash() => Add("wash");

    public async Task<string> Read() => string.Join(' ', state.Value.Entries);

    private int Add(string entry)
    {
        state.Value = new() { Entries = [.. state.Value.Entries, entry] };
        return state.Value.Entries.Length;
    }
}

[MeshService("gauge")]
public interface IGauge
{
    Task Set(string level);

    [ReadOnly]
    Task<string> Read();
}

/// <summary>The constructor takes a singleton of the application, so reads from the row need <c>RowReads.On</c>.</summary>
public sealed class Gauge(IState<Notes> state, Site site) : IGauge
{
    public async Task Set(string level) => state.Value = new() { Entries = [level] };

    public async Task<string> Read() => $"{state.Value.Entries.SingleOrDefault()} at {site.Name}";
}

[MeshService("lift")]
public interface ILift
{
    Task Hold();

    Task<int> Raise();
}

public sealed class Lift(IState<Notes> state, MeshKey key, Site site) : ILift
{
    public Task Hold()
    {
        site.Open($"holding {key.Value}");
        return site.WaitAsync($"release {key.Value}");
    }

    public async Task<int> Raise()
    {
        state.Value = new() { Entries = [.. state.Value.Entries, "raised"] };
        return state.Value.Entries.Length;
    }
}

/// <summary>The first ticket is slow, so the others would pass it without <c>KeepOrder</c>.</summary>
public sealed class Tickets(Site site) : IServiceHandler
{
    public async ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellation)
    {
        var number = request.Payload.Span[0];
        await Task.Delay(number == 1 ? 300 : 0, cancellation);
        site.Journal.Enqueue($"ticket {number}");
        return Reply.With(new[] { number });
    }
}
