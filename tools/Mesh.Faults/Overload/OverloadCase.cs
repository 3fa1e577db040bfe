using System.Collections.Immutable;

namespace Mesh.Faults.Overload;

/// <summary>One combination of a method, a load and a kind of caller. Each case has its own service.</summary>
/// <param name="IsStored">Whether the calls change one stored key. Otherwise, the service is stateless.</param>
/// <param name="Milliseconds">How long the method waits.</param>
/// <param name="LoadPercent">The new calls as a percentage of the capacity. Retries are additional.</param>
/// <param name="Attempts">How often a caller tries each call.</param>
internal sealed record OverloadCase(bool IsStored, int Milliseconds, int LoadPercent, int Attempts)
{
    internal static ImmutableArray<OverloadCase> All { get; } =
    [
        .. from isStored in ImmutableArray.Create(false, true)
           from milliseconds in ImmutableArray.Create(10, 200, 2_000)
           from loadPercent in ImmutableArray.Create(120, 200, 1_000)
           from attempts in ImmutableArray.Create(1, 3)
           select new OverloadCase(isStored, milliseconds, loadPercent, attempts),
    ];

    internal WaitingService Service => new($"{Kind}-{Milliseconds}-{LoadPercent}-{Attempts}", IsStored, Milliseconds, Concurrency);

    internal string Title => $"{Kind}, {Milliseconds} ms, {LoadPercent / 100.0:0.#}x{(Attempts > 1 ? ", retries" : "")}";

    /// <summary>The overload before the measurement. It outlasts the first deadlines.</summary>
    internal int LeadInSeconds => IsStored ? 30 : 8;

    internal int MeasuredSeconds => IsStored ? 50 : 20;

    /// <summary>How long half of the capacity is offered after the overload.</summary>
    internal int RecoverySeconds => IsStored ? 40 : 12;

    private string Kind => IsStored ? "stored" : "stateless";

    /// <summary>Lower than the default only where two cores cannot offer the load, which would be 12,800 to 256,000 calls per second.</summary>
    private int Concurrency => this switch
    {
        { IsStored: true } or { Milliseconds: 10 } => 1,
        { Milliseconds: 200, LoadPercent: 1_000 } => 16,
        _ => WaitingService.DefaultConcurrency,
    };
}
