using Mesh.Inspection;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Tests.Administration;

public sealed class PaletteRegistryTests
{
    [Fact]
    public async Task TwoPalettesOfOneNameStopTheNodeAtItsStart()
    {
        var fault = await Assert.ThrowsAsync<InvalidOperationException>(() => InspectionNode.StartAsync(services =>
            services.AddSingleton(Named("mesh", "My own."))));

        Mentions.All(fault.Message, "same name", "\"mesh\" (Inspects services", "\"mesh\" (My own.)");
    }

    [Fact]
    public void APaletteThatFitsIntoNoFrameIsRefused()
    {
        var large = Named("mine", new string('x', 70_000));

        var fault = Assert.Throws<InvalidOperationException>(() => new PaletteRegistry([large]));

        Assert.Contains("palette \"mine\": a Palettes message has 70,", fault.Message);
    }

    [Fact]
    public void PalettesAreOfferedInTheOrderOfTheirNames()
    {
        var registry = new PaletteRegistry([Named("b", "x"), Named("a", "x")]);

        Assert.Equal(["a", "b"], registry.Descriptions.Select(p => p.Name));
    }

    private static Palette Named(string name, string description) =>
        new(name, description, [new("show", "x", [], _ => AsyncEnumerable.Empty<Output>())]);
}
