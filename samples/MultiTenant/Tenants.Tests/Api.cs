using System.Security.Claims;
using System.Security.Cryptography;
using Mesh;
using Microsoft.AspNetCore.Authentication.JwtBearer;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Mvc.Testing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;

namespace Tenants.Tests;

/// <summary>Runs the API in memory, and issues tokens that it accepts.</summary>
public sealed class Api : WebApplicationFactory<Program>
{
    private readonly SymmetricSecurityKey _key = new(RandomNumberGenerator.GetBytes(32));

    public string CreateToken(string tenant, string user = "anna", string role = "admin") => new JsonWebTokenHandler().CreateToken(
        new SecurityTokenDescriptor
        {
            Issuer = "tests",
            Audience = "tests",
            Subject = new ClaimsIdentity([new("tenant", tenant), new("unique_name", user), new("role", role), new("jti", $"{Guid.NewGuid()}")]),
            SigningCredentials = new(_key, SecurityAlgorithms.HmacSha256),
        });

    /// <summary>Returns a Mesh client whose requests go to the API in memory.</summary>
    public IMesh CreateMesh(string token)
    {
        var services = new ServiceCollection();
        services.AddMeshClient(client => client.UseGateways("http://localhost/mesh").UseToken(token))
            .ConfigurePrimaryHttpMessageHandler(Server.CreateHandler);
        return services.BuildServiceProvider().GetRequiredService<IMesh>();
    }

    public HttpClient CreateHttpClient(string token)
    {
        var client = CreateClient();
        client.DefaultRequestHeaders.Authorization = new("Bearer", token);
        return client;
    }

    /// <summary>Places orders for the customer <c>ben</c>, waits until queries find them, and returns the client that placed them.</summary>
    public async Task<IMesh> PlaceOrdersAsync(string tenant, int count, string role = "admin")
    {
        var (admin, user) = (CreateMesh(CreateToken(tenant)), CreateMesh(CreateToken(tenant, role: role)));
        await admin.Get<IStock>($"{tenant}/tea").Add(count);
        for (var i = 0; i < count; i++)
        {
            await user.Get<IOrders>($"{tenant}/ben").Place("tea", 1);
        }

        // A message opens each order shortly after Place has returned.
        using var timeout = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        while (await admin.Query<IOrder, OrderState>().WithKeyPrefix($"{tenant}/").CountAsync(timeout.Token) < count)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(10), TimeProvider.System, timeout.Token);
        }

        return user;
    }

    protected override void ConfigureWebHost(IWebHostBuilder builder) => builder.ConfigureServices(services => services.PostConfigure<JwtBearerOptions>(
        JwtBearerDefaults.AuthenticationScheme,
        options => options.TokenValidationParameters = new() { ValidIssuer = "tests", ValidAudience = "tests", IssuerSigningKey = _key }));
}
