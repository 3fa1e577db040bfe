namespace Mesh.Background;

/// <summary>What a <see cref="WorkRow"/> is.</summary>
internal enum WorkKind
{
    /// <summary>A message, a delayed message or an event. That includes a later message to the key of a job.</summary>
    Message,

    /// <summary>A job, or one run of a schedule.</summary>
    Job,

    /// <summary>The cancellation of a job, or of a delayed message.</summary>
    Cancellation,
}
