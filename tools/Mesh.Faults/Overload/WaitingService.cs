namespace Mesh.Faults.Overload;

/// <summary>Describes a service whose method waits for a dependency.</summary>
/// <param name="Name">The service's name.</param>
/// <param name="IsStored">Whether the calls change one stored key. Otherwise, the service is stateless.</param>
/// <param name="Milliseconds">How long the method waits.</param>
/// <param name="Concurrency">How many calls run at a time.</param>
internal sealed record WaitingService(string Name, bool IsStored, int Milliseconds, int Concurrency)
{
    internal const int DefaultConcurrency = 256;

    /// <summary>The calls per second if only the wait took time.</summary>
    internal double Capacity => Concurrency * 1000.0 / Milliseconds;

    /// <summary>The same method with one call at a time, which is never overloaded.</summary>
    internal WaitingService Reference => new($"reference-{(IsStored ? "stored" : "stateless")}-{Milliseconds}", IsStored, Milliseconds, 1);
}
