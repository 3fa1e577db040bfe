using System.Collections.Concurrent;
using System.Security.Claims;
using Mesh.Administration;
using Mesh.Gateway.Access;
using Mesh.Identity;

namespace Mesh.Gateway.Dashboard.Access;

/// <summary>
/// Determines what users may do on the dashboard. Thread-safe. Permissions follow the current state of the token that a user
/// signed in with, and end with it. A user without a token can get permissions from the application's policies.
/// </summary>
internal sealed class DashboardAccess(GatewayAccess gateway, TokenStore tokens, TimeProvider clock, DashboardPolicies? policies = null)
{
    /// <summary>How long a user stays signed in.</summary>
    internal static readonly TimeSpan SessionLifetime = TimeSpan.FromHours(1);

    /// <summary>How long a live page relies on the application's policies, which can be evaluated only for a request.</summary>
    internal static readonly TimeSpan GrantLifetime = TimeSpan.FromMinutes(5);

    private const string ApplicationScheme = "mesh-application";
    private const string SessionClaim = "mesh-session";

    // A cookie only names its session, so a copy of the cookie ends with the session. SignInLimits bounds the number of sessions.
    private readonly ConcurrentDictionary<string, (byte[] TokenHash, DateTimeOffset Until)> _sessions = new();
    private long _lastSession;

    /// <summary>Whether users are not authenticated.</summary>
    internal bool IsOpen => gateway.IsOpen && policies is null;

    /// <summary>Returns what a user may do.</summary>
    internal Viewer Of(ClaimsPrincipal user)
    {
        if (user.Identity is CallerIdentity { AuthenticationType: ApplicationScheme } granted)
        {
            return clock.GetUtcNow() < granted.Until ? ViewerOf(granted.Caller) with { IsApplicationUser = true } : Viewer.Unauthenticated;
        }

        if (IsOpen)
        {
            return gateway.GuardsHosts && gateway.IsInDevelopment ? Viewer.Local : Viewer.Anybody;
        }

        return CallerOf(user) is { } caller ? ViewerOf(caller) : Viewer.Unauthenticated;
    }

    /// <summary>
    /// The caller whom a user's token currently identifies; null when the token is not valid any more, or the session has ended.
    /// </summary>
    internal Caller? CallerOf(ClaimsPrincipal user) =>
        _sessions.TryGetValue(user.FindFirstValue(SessionClaim) ?? "", out var session) && clock.GetUtcNow() < session.Until
            ? tokens.FindHash(session.TokenHash)
            : null;

    /// <summary>Begins a session for a token and returns the user that its cookie stores, or returns why the token is rejected.</summary>
    internal (ClaimsPrincipal? User, string? Fault) SignIn(string token, string scheme)
    {
        if (tokens.Find(token) is not { } caller)
        {
            return (null, "The token is unknown or was revoked.");
        }

        if (!ViewerOf(caller).MayLook)
        {
            return (null,
                $"The dashboard requires the scope {AccessScope.Read} or {AccessScope.Operator}, "
                + $"and the token of {caller.Name} has neither.");
        }

        var (id, now) = ($"{Interlocked.Increment(ref _lastSession)}", clock.GetUtcNow());
        foreach (var expired in _sessions.Where(session => session.Value.Until <= now))
        {
            _sessions.TryRemove(expired);
        }

        _sessions[id] = ([.. TokenStore.HashOf(token)], now + SessionLifetime);
        return (new(new ClaimsIdentity([new(SessionClaim, id)], scheme)), null);
    }

    /// <summary>Ends the session of a user, for all cookies and live pages that have it.</summary>
    internal void SignOut(ClaimsPrincipal user) => _sessions.TryRemove(user.FindFirstValue(SessionClaim) ?? "", out _);

    /// <summary>Creates the dashboard's user for a user of the application; null if no claim identifies that user.</summary>
    internal ClaimsPrincipal? CreateApplicationUser(PolicyDecision decision)
    {
        var id = new HostUser(decision.User).FindId()?.Value;
        var name = decision.User.Identities.Where(identity => identity.IsAuthenticated).Select(identity => identity.Name).Append(id)
            .FirstOrDefault(candidate => !string.IsNullOrWhiteSpace(candidate));
        if (name is null)
        {
            return null;
        }

        string[] scopes = decision.Result.Succeeded ? [decision.Scope] : [];
        var caller = new CallerIdentity(new(name, ScopeSet.Parse(scopes)), ApplicationScheme) { Until = clock.GetUtcNow() + GrantLifetime };
        caller.AddClaim(new Claim(ClaimTypes.NameIdentifier, id ?? name)); // antiforgery binds its tokens to this claim
        return new ClaimsPrincipal(caller);
    }

    private static Viewer ViewerOf(Caller caller)
    {
        var isOperator = caller.Scopes.Allows(new(AccessScope.Operator));
        return new(caller.Name, isOperator || caller.Scopes.Allows(new(AccessScope.Read)), isOperator) { MayReadStoredData = isOperator };
    }
}
