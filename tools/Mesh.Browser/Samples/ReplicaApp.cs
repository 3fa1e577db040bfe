using Mesh.Tests.Support;
using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.AspNetCore.Authentication.OpenIdConnect;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.HttpOverrides;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Mesh.Browser.Samples;

/// <summary>One replica of an application with an OpenID Connect login, behind a proxy that ends TLS.</summary>
/// <param name="Name">The node's name.</param>
/// <param name="Url">Where the application listens.</param>
/// <param name="ConnectionString">The database.</param>
/// <param name="Authority">The address of the <see cref="LoginProvider"/>.</param>
/// <param name="Folder">Has the key ring and the audit logs of all replicas.</param>
internal sealed record ReplicaApp(string Name, string Url, string ConnectionString, string Authority, string Folder)
{
    public const string LoginCookie = "shop-login";

    public static WebApplicationBuilder CreateBuilder(string url)
    {
        var builder = WebApplication.CreateBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls(url);
        return builder;
    }

    public WebApplication Build(Action<MeshBuilder> configure, BalancedReplicas.BillingEvents events)
    {
        var builder = CreateBuilder(Url);
        builder.Services.AddSingleton(events).AddSingleton(new SampleWork.Outside(new()));
        builder.Services.AddDataProtection().PersistKeysToFileSystem(new(Path.Combine(Folder, "keys")));
        builder.Services
            .AddAuthentication(schemes => (schemes.DefaultScheme, schemes.DefaultChallengeScheme) =
                (CookieAuthenticationDefaults.AuthenticationScheme, OpenIdConnectDefaults.AuthenticationScheme))
            .AddCookie(cookies => cookies.Cookie.Name = LoginCookie)
            .AddOpenIdConnect(login =>
            {
                (login.Authority, login.ClientId, login.RequireHttpsMetadata) = (Authority, LoginProvider.ClientId, false);
                (login.ResponseType, login.ResponseMode, login.MapInboundClaims) = ("code", "query", false);
                (login.TokenValidationParameters.NameClaimType, login.TokenValidationParameters.RoleClaimType) = ("name", "role");
            });
        builder.Services.AddAuthorizationBuilder().AddPolicy("admins", policy => policy.RequireRole("Admin"));
        builder.AddMesh(mesh => configure(mesh.UsePostgresCluster(ConnectionString)
            .Set("mesh.node.hostname", "127.0.0.1").Set("mesh.node.name", Name).Set("mesh.audit.file", Path.Combine(Folder, $"{Name}.jsonl"))));
        var app = builder.Build();
        app.UseForwardedHeaders(new() { ForwardedHeaders = ForwardedHeaders.XForwardedProto });
        app.UseAuthentication();
        app.UseAuthorization();
        app.MapMesh("/mesh").WithDashboardPolicies(operatorPolicy: "admins");
        return app;
    }
}
