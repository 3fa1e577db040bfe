using System.Text.Json.Serialization;

namespace Mesh.Contracts;

/// <summary>The job whose attempt has canceled or enqueued its own ID. A stored format.</summary>
/// <param name="Number">The number of that job's message.</param>
internal sealed record JobParent([property: JsonPropertyName("job")] long Number)
{
    /// <summary>Whether the sender is a service that the attempt has called, and not the job's own method.</summary>
    [JsonPropertyName("callee")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsCallee { get; init; }
}

/// <summary>The running attempt of a job, as the sends to its ID see it. It travels with each call that the attempt awaits.</summary>
/// <param name="Service">The job's service.</param>
/// <param name="Key">The job's ID.</param>
/// <param name="Parent">What the job's successors store.</param>
/// <param name="IsCanceled">Whether the attempt is canceled. Another node knows only what was true when its request was sent.</param>
internal sealed record JobIdentity(string Service, string Key, JobParent Parent, Func<bool> IsCanceled);
