using System.Diagnostics.CodeAnalysis;

namespace Mesh;

/// <summary>Runs the rest of the filters, and then the call itself.</summary>
/// <param name="call">The call that the filter has received.</param>
[SuppressMessage("Naming", "CA1711", Justification = "It matches RequestDelegate of ASP.NET Core.")]
public delegate ValueTask MeshCallDelegate(MeshCall call);

/// <summary>
/// Runs around the calls of typed services, like middleware in ASP.NET Core. Register a filter with <c>AddFilter</c> for incoming calls, or
/// with <c>AddOutgoingFilter</c> for outgoing calls.
/// </summary>
/// <remarks>
/// <para>
/// One instance handles all calls, so a filter must be thread-safe. For scoped services, use <see cref="MeshCall.Services"/>.
/// </para>
/// <para>
/// A filter can answer a call itself: set <c>Result</c>, and do not call <c>next</c>. Mesh stores a method's changes only if the method
/// itself has returned. If a filter catches the method's exception and supplies a result, the changes are still discarded.
/// </para>
/// <para>
/// Filters run when a stream is opened. If the stream throws later, the incoming filters run a second time, and <c>next</c> throws that
/// exception. A filter can replace the exception, but cannot hide it. Filters run once for an HTTP listener, when it connects.
/// </para>
/// <para>
/// A call that a filter refuses with <c>Forbidden</c> or <c>Unauthenticated</c> before <c>next</c> does not run the key's activation
/// hook, use up its request ID or postpone the key's expiry.
/// </para>
/// <para>
/// Mesh loads a stored key before the filters run. If the key does not exist, a refused call can therefore add a row without state to
/// the store. The node deletes that row when the key becomes idle. After a crash, the row stays until the key is used again.
/// </para>
/// <para>
/// A refusal from a filter reaches the caller. Any other exception, or a second call of <c>next</c>, causes <c>HandlerFailed</c>. For a
/// message or an event, <c>Forbidden</c> parks it at once, and other exceptions are retried.
/// </para>
/// <para>
/// The exception of an outgoing filter keeps its outcome if the method is <c>[ReadOnly]</c> or returns a stream. If a service does not
/// catch such a refusal, the service's own call is refused, and only the service's own changes are discarded.
/// </para>
/// </remarks>
[SuppressMessage("Naming", "CA1716", Justification = "The parameter names match those of ASP.NET Core middleware.")]
public interface IMeshFilter
{
    /// <summary>Handles a call. If an incoming filter throws, Mesh stores none of the call's changes.</summary>
    /// <remarks>
    /// An outgoing filter cannot undo a call, and no filter can undo a request to a workflow. If such a filter throws after
    /// <paramref name="next"/>, the outcome is <see cref="Outcome.Replied"/> or <see cref="Outcome.Unknown"/> instead of a refusal.
    /// </remarks>
    /// <param name="call">The call.</param>
    /// <param name="next">Continues the call, and throws what the call throws. An incoming filter can use it at most once.</param>
    ValueTask InvokeAsync(MeshCall call, MeshCallDelegate next);
}
