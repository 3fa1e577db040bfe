using System.Text.Json.Serialization;

namespace Mesh.Contracts;

/// <summary>The job whose attempt has canceled or enqueued its own ID. A stored format.</summary>
/// <param name="Number">The number of that job's message.</param>
/// <param name="First">The number of the first job in a chain of jobs that have enqueued each other.</param>
internal sealed record JobParent([property: JsonPropertyName("job")] long Number, [property: JsonPropertyName("first")] long First);

/// <summary>The running attempt of a job, as the sends to its own ID see it.</summary>
internal sealed record OwnJob(JobParent Parent, Func<bool> IsCanceled);
