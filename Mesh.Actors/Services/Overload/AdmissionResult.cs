namespace Mesh.Services;

/// <summary>What a <see cref="ConcurrencyLimiter"/> does with a request.</summary>
internal enum AdmissionResult
{
    /// <summary>The request runs.</summary>
    Now,

    /// <summary>The request waits.</summary>
    Later,

    /// <summary>
    /// The request waits, and a place was taken for the first in the queue: see <see cref="ConcurrencyLimiter.TryPassOn"/>.
    /// </summary>
    AsNext,

    /// <summary>The request is rejected: neither a place nor room in the queue is left.</summary>
    Never,

    /// <summary>The request is refused: this node takes no more.</summary>
    Elsewhere,
}
