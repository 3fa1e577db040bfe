using System.Text.Json.Nodes;

namespace Mesh.TestKit.Tests;

public sealed class MeshContractTests
{
    [Fact]
    public void ADescriptionHasEachNameThatTravels()
    {
        var cart = JsonNode.Parse(MeshContract.Describe<ICart>())!;

        Assert.Equal("cart", (string?)cart["service"]);
        Assert.Equal(["add", "show"], cart["methods"]!.AsObject().Select(method => method.Key));
        Assert.Equal(["sku", "count"], cart["methods"]!["add"]!["parameters"]!.AsObject().Select(parameter => parameter.Key));
        Assert.Equal("integer", (string?)cart["methods"]!["add"]!["parameters"]!["count"]!["type"]);
        Assert.NotNull(cart["methods"]!["show"]!["result"]!["properties"]!["lines"]);
    }

    [Fact]
    public void AnInterfaceThatIsNoContractIsNamed()
    {
        var fault = Assert.Throws<ArgumentException>(MeshContract.Describe<IDisposable>);

        Assert.Contains(nameof(IDisposable), fault.Message, StringComparison.Ordinal);
    }
}
