using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Text;
using Mesh.Contracts;

namespace Mesh;

/// <summary>A request that a handler receives.</summary>
/// <param name="Service">The name of the service that the request was sent to.</param>
/// <param name="Key">The key (1 to 1,024 bytes of UTF-8), or null for a request without a key.</param>
/// <param name="Payload">The bytes that the caller sent. The handler owns them, and may keep them.</param>
/// <param name="TimeLeft">The time that remained until the caller's deadline when the handler was called. It is always positive.</param>
public readonly record struct Request(string Service, string? Key, ReadOnlyMemory<byte> Payload, TimeSpan TimeLeft)
{
    /// <summary>The request ID that the caller set, or null.</summary>
    public string? RequestId { get; init; }

    /// <summary>A fencing token. With strict affinity, the value increases each time keys of the service move to another node.</summary>
    /// <remarks>
    /// If you save data in your own database, reject writes whose term is lower than the highest term that the database has seen. A node
    /// that was frozen then cannot overwrite newer data. With preferred affinity, compare a version column in each write instead. For a
    /// stateless handler, the value is 0.
    /// </remarks>
    /// <exception cref="InvalidOperationException">A keyed actor with preferred affinity reads the value.</exception>
    public long Term { get => RunningCall.CheckTerm(UncheckedTerm); init => UncheckedTerm = value; }

    /// <summary>The <see cref="Term"/> for Mesh's own code; 0 without strict affinity.</summary>
    internal long UncheckedTerm { get; private init; }

    /// <summary>The id that all attempts share on all nodes, the caller's or a generated one; null for none.</summary>
    internal string? AttemptsId { get; init; }

    /// <summary>Whether it may have run before: here or on another node, or because its caller has sent the same id again.</summary>
    internal bool MayHaveRun { get; init; }

    /// <summary>
    /// Whether the sender confirms that this node had the right to answer from memory at some moment since the request was sent.
    /// </summary>
    internal bool IsConfirmed { get; init; }

    /// <summary>Whether what it changes is stored together with its reply. Then it may run again, on any node.</summary>
    internal bool IsStored { get; init; }

    internal RequestMetadata? Metadata { get; init; }

    /// <summary>Whether the request is a message whose sender waits for an answer. Only workflows send such messages.</summary>
    internal bool AwaitsAnswer { get; init; }

    /// <summary>Whether the request is a message from outside a key, for which no node has evaluated <c>[Authorize]</c>.</summary>
    internal bool NeedsAuthorization { get; init; }

    /// <summary>The request context; null for none.</summary>
    internal RequestContext? Context => Metadata?.Context;

    /// <inheritdoc cref="RequestMetadata.IsExternal"/>
    internal bool IsExternal => Metadata is { IsExternal: true };

    /// <summary>See <see cref="RequestContext.Identity"/>.</summary>
    internal Guid CallerIdentity => Context?.Identity ?? Guid.Empty;

    /// <summary>What the request asks its key to do. Always <see cref="RequestKind.Call"/> for a service that is not keyed.</summary>
    internal RequestKind Kind { get; init; }

    /// <summary>The generated method would read <see cref="Term"/>, which can throw.</summary>
    [SuppressMessage("CodeQuality", "IDE0051", Justification = "The generated ToString calls this method.")]
    private bool PrintMembers(StringBuilder builder)
    {
        builder.Append(
            CultureInfo.InvariantCulture,
            $"Service = {Service}, Key = {Key}, Payload = {Payload}, TimeLeft = {TimeLeft}, RequestId = {RequestId}, Term = {UncheckedTerm}");
        return true;
    }
}
