namespace Mesh.Workflows;

/// <summary>Describes the running attempt of a step.</summary>
/// <param name="Id">
/// Identifies the step of this instance, and is the same in all its attempts. Use it as an idempotency key. It has the form of a GUID.
/// </param>
/// <param name="Attempt">One more than the number of attempts that have failed. An attempt that its node has interrupted does not count.</param>
/// <param name="CancellationToken">Cancelled when the attempt times out, when the step is cancelled, or when the node stops.</param>
public sealed record StepContext(string Id, int Attempt, CancellationToken CancellationToken);
