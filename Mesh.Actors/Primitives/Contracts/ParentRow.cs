using System.Text.Json.Serialization;

namespace Mesh.Contracts;

/// <summary>The job or the named message whose attempt has used its own ID or name, to cancel or to send. A stored format.</summary>
/// <param name="Number">The number of that row.</param>
internal sealed record ParentRow([property: JsonPropertyName("job")] long Number)
{
    /// <summary>The number after an import. It stands for the key's admitted job, if that job precedes the row.</summary>
    public const long Imported = 0;

    /// <summary>Whether the sender is a service that the attempt has called, and not the attempt's own method.</summary>
    [JsonPropertyName("callee")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsCallee { get; init; }
}

/// <summary>A running attempt that can send a successor. It travels with each call that the attempt awaits.</summary>
/// <param name="Service">The service of the job or the message.</param>
/// <param name="Key">The job's ID, or the message's receiver.</param>
/// <param name="Parent">What the successors store.</param>
/// <param name="IsCanceled">Whether the attempt is canceled. Another node knows only what was true when its request was sent.</param>
internal sealed record AttemptIdentity(string Service, string Key, ParentRow Parent, Func<bool> IsCanceled)
{
    public bool IsMessage { get; init; }

    /// <summary>The message's name, or the name that the runs of a schedule share; null for other jobs.</summary>
    public string? Name { get; init; }
}
