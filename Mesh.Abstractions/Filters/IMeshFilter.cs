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
/// <remarks>One instance handles all calls, so a filter must be thread-safe. For scoped services, use <see cref="MeshCall.Services"/>.</remarks>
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
