using System.Security.Claims;
using System.Text.Encodings.Web;
using Microsoft.AspNetCore.Authentication;
using Microsoft.Extensions.Options;

namespace StoredData;

internal sealed class StaffOptions : AuthenticationSchemeOptions
{
    /// <summary>Returns the user who has that name. A stored reply belongs to a user, so the claims must match the stored claims.</summary>
    public Func<string, ClaimsIdentity?> FindUser { get; set; } = _ => null;
}

/// <summary>Stands in for an identity provider: the bearer token is the user's name.</summary>
internal sealed class StaffAuthentication(IOptionsMonitor<StaffOptions> options, ILoggerFactory logs, UrlEncoder encoder)
    : AuthenticationHandler<StaffOptions>(options, logs, encoder)
{
    protected override Task<AuthenticateResult> HandleAuthenticateAsync() => Task.FromResult(
        Request.Headers.Authorization.ToString().Split(' ') is ["Bearer", var name] && Options.FindUser(name) is { } identity
            ? AuthenticateResult.Success(new(new(identity), Scheme.Name))
            : AuthenticateResult.NoResult());
}
