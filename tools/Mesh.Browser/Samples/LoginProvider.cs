using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;

namespace Mesh.Browser.Samples;

/// <summary>An OpenID Connect provider with one user. It listens on 127.0.0.2, which browsers treat as another site than 127.0.0.1.</summary>
internal sealed class LoginProvider : IAsyncDisposable
{
    public const string ClientId = "shop";

    private const string Head = "<!DOCTYPE html><link rel=icon href=data:,>";

    private readonly WebApplication _app = ReplicaApp.CreateBuilder("http://127.0.0.2:0").Build();
    private readonly RSA _key = RSA.Create(2048);
    private readonly ConcurrentDictionary<string, string> _nonceByCode = new();

    public string Authority => _app.Urls.Single();

    /// <summary>Returns the address of a page of this site, which has a link to another address.</summary>
    public string GetAlertUrl(Uri target) => QueryHelpers.AddQueryString($"{Authority}/alert", "to", target.AbsoluteUri);

    public Task StartAsync()
    {
        var key = _key.ExportParameters(includePrivateParameters: false);
        _app.MapGet("/.well-known/openid-configuration", () => new Dictionary<string, string>
        {
            ["issuer"] = Authority,
            ["authorization_endpoint"] = $"{Authority}/authorize",
            ["token_endpoint"] = $"{Authority}/token",
            ["jwks_uri"] = $"{Authority}/keys",
        });
        _app.MapGet("/keys", () => new
        {
            Keys = new[] { new { Kty = "RSA", Kid = "1", N = Base64UrlEncoder.Encode(key.Modulus), E = Base64UrlEncoder.Encode(key.Exponent) } },
        });
        _app.MapGet("/authorize", () => Results.Content($"{Head}<form method=post><button>Sign in as Anna</button></form>", "text/html"));
        _app.MapPost("/authorize", Authorize);
        _app.MapPost("/token", IssueTokenAsync);
        _app.MapGet("/alert", (string to) => Results.Content($"{Head}<a href=\"{WebUtility.HtmlEncode(to)}\">Open the dashboard</a>", "text/html"));
        return _app.StartAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _app.DisposeAsync();
        _key.Dispose();
    }

    private IResult Authorize(HttpRequest request)
    {
        var code = Guid.NewGuid().ToString("N");
        _nonceByCode[code] = $"{request.Query["nonce"]}";
        return Results.Redirect(QueryHelpers.AddQueryString(
            $"{request.Query["redirect_uri"]}", new Dictionary<string, string?> { ["code"] = code, ["state"] = request.Query["state"] }));
    }

    private async Task<IResult> IssueTokenAsync(HttpRequest request)
    {
        if (!_nonceByCode.TryRemove($"{(await request.ReadFormAsync())["code"]}", out var nonce))
        {
            return Results.BadRequest();
        }

        var token = new JsonWebTokenHandler().CreateToken(new SecurityTokenDescriptor
        {
            Issuer = Authority,
            Audience = ClientId,
            Claims = new Dictionary<string, object> { ["sub"] = "u17", ["name"] = "anna", ["role"] = "Admin", ["nonce"] = nonce },
            SigningCredentials = new(new RsaSecurityKey(_key) { KeyId = "1" }, SecurityAlgorithms.RsaSha256),
        });
        return Results.Json(new Dictionary<string, string> { ["id_token"] = token, ["access_token"] = "unused", ["token_type"] = "Bearer" });
    }
}
