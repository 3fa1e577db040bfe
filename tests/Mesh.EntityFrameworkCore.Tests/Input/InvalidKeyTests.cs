using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Mesh.EntityFrameworkCore.Tests.Input;

/// <summary>With the manual's recipes, a caller's invalid key is a client error.</summary>
public sealed class InvalidKeyTests
{
    [MeshService("stock")]
    public interface IStock
    {
        ValueTask Take(int count, CancellationToken cancellation = default);
    }

    [Fact]
    public async Task Endpoints_KeyTooLong_AnswerWithAClientError()
    {
        await using var cluster = await MeshTestCluster.StartAsync(1, TimeProvider.System, mesh => mesh.AddService<IStock, StockService>());
        var builder = WebApplication.CreateBuilder();
        builder.WebHost.UseTestServer();
        builder.Logging.ClearProviders();
        builder.Services.AddSingleton(cluster.Nodes[0].Services.GetRequiredService<IMesh>());
        await using var app = builder.Build();

        // recipe: docs/guides/errors-and-retries.md
        app.UseMeshProblemDetails();
        // end recipe

        // recipe: docs/guides/errors-and-retries.md
        app.MapPost("/products/{sku}/sales", async (string sku, IMesh mesh) =>
        {
            try
            {
                await mesh.SendAsync(messages => messages.To<IStock>(sku).Send(stock => stock.Take(1, default)));
            }
            catch (ArgumentException error) when (error.ParamName == "key")
            {
                throw MeshException.Refused("bad-sku", error.Message);
            }
        });
        // end recipe
        app.MapPost("/products/{sku}/calls", (string sku, IMesh mesh) => mesh.Get<IStock>(sku).Take(1));
        await app.StartAsync();
        using var http = app.GetTestClient();
        var tooLong = new string('k', RequestKey.MaxBytes + 1);

        Assert.Equal(HttpStatusCode.OK, await PostAsync("/products/tea/sales"));
        Assert.Equal(HttpStatusCode.UnprocessableEntity, await PostAsync($"/products/{tooLong}/sales"));
        Assert.Equal(HttpStatusCode.BadRequest, await PostAsync($"/products/{tooLong}/calls"));

        async Task<HttpStatusCode> PostAsync(string path)
        {
            using var response = await http.PostAsync(new Uri(path, UriKind.Relative), content: null);
            return response.StatusCode;
        }
    }

    public sealed record Sales
    {
        public int Count { get; init; }
    }

    public sealed class StockService(IState<Sales> sold) : IStock
    {
        public ValueTask Take(int count, CancellationToken cancellation)
        {
            sold.Value = new() { Count = sold.Value.Count + count };
            return default;
        }
    }
}
